#include "fault_refusal.h"

#include "base/compare.h"
#include "fabric/fault_support.h"
#include "fabric/server_node.h"

/* The fabric's note comes before any node is ready. A run that has not started has no events. */
static unsigned unavailable_kinds(const struct run_state *s)
{
	unsigned kinds = 0;
	const struct event *e;
	if (!s->event)
		return 0;
	for (uint64_t seq = 1; !kinds && seq <= s->now->seq && (e = s->event(s->ctx, seq)) && e->kind != EVENT_READY; seq++)
		kinds = unavailable_faults_of(e);
	return kinds;
}

static int check_fault(const struct run_state *s, const struct fabric_ops *fabric, const struct fault *f, struct err *e)
{
	bool use_sockets = s->sockets || s->servers;
	struct cluster cluster = { .kind = use_sockets ? CLUSTER_SOCKETS : CLUSTER_LINES, .has_disks = s->disks };
	bool shapes_traffic = fault_is_of_links(f->kind) && !fault_has(f->kind, FAULT_REPAIR | FAULT_SOCKETS);
	if (fault_check_supported(fabric, &cluster, f, e) != 0)
		return -1;
	if (use_sockets && shapes_traffic && fabric == &fabric_proc)
		return err_set(e, "\"%s\" needs --fabric sim or docker: on proc, socket traffic does not pass through dlab",
			fault_kind_name(f->kind));
	return fabric->in_containers ? fault_check_available(unavailable_kinds(s), f, e) : 0;
}

static void explain_for_project(const struct run_state *s, const struct fault *f, struct err *why)
{
	if (fault_check_available(unavailable_kinds(s), f, why) != 0)
		err_set(why, "the Docker engine's kernel cannot inject \"%s%s\" into socket traffic (see `dlab doctor`)",
			fault_kind_name(f->kind), f->silent ? " silently" : "");
	else
		err_set(why, "\"%s\" is not available for a Compose project", fault_kind_name(f->kind));
}

bool fault_is_refused(const struct run_state *s, const struct fault *f, struct err *why)
{
	const struct fabric_ops *fabric = fabric_find(s->fabric);
	if (!fabric || check_fault(s, fabric, f, why) == 0)
		return false;
	if (s->lanes->has_own_names && !s->servers) /* the usual advice is another fabric, and a Compose project has none */
		explain_for_project(s, f, why);
	return true;
}

int scenario_check_faults(const struct scenario *s, const char *fabric, char *const *argv, struct err *e)
{
	const struct run_state run = { .lanes = &s->lanes, .fabric = fabric,
		.sockets = s->sockets, .servers = is_server_node(argv), .disks = s->disk };
	for (const struct scenario_action *a = s->actions; a < s->actions + s->actions_n; a++) {
		struct err why = { "\"lie\" needs --fabric sim or proc" };
		bool is_lie = a->kind == ACTION_FAULT && starts_with(a->text, "lie");
		if (a->fault ? fault_is_refused(&run, a->fault, &why) : is_lie && !fabric_find(fabric)->set_traitors)
			return scenario_error(s, a->line, e, "the demo cannot play: %s", why.text);
	}
	return 0;
}

int scenario_check_kernel(const struct scenario *s, const struct event *event, struct err *e)
{
	unsigned unavailable = unavailable_faults_of(event);
	struct err why;
	for (const struct scenario_action *a = s->actions; unavailable && a < s->actions + s->actions_n; a++)
		if (a->fault && fault_check_available(unavailable, a->fault, &why) != 0)
			return scenario_error(s, a->line, e, "the demo cannot play: %s", why.text);
	return 0;
}
