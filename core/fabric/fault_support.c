/* fault_support.c - which faults a fabric can inject, and why it refuses the others. */
#include "fault_support.h"

#include "vtime/vtime.h"
#include "server_node.h"

#define UNAVAILABLE_NOTE "faults that are unavailable for sockets here:"

int fabric_check_disks(const struct fabric_ops *ops, struct err *e)
{
	if (!(ops->can & FAULT_BITS_DISK))
		return err_set(e, "disk faults need --fabric sim: on %s, dlab cannot see which writes were synced", ops->name);
	return vtime_check(e) == 0 ? 0 : err_wrap(e, "disk faults are unavailable");
}

int fabric_check_fault(const struct fabric_ops *ops, const struct cluster *c, int kind, struct err *e)
{
	bool sockets = c->kind == CLUSTER_SOCKETS || is_server_node(c->argv);
	if (fault_is_of_one_message(kind) && sockets)
		return err_set(e, "\"%s\" acts on a JSON message, and these nodes use sockets", fault_kind_name(kind));
	if ((kind == FAULT_FIRE || kind == FAULT_MANUAL) && sockets)
		return err_set(e, "\"%s\" acts on dlab's timers and JSON messages, and these nodes use sockets",
			fault_kind_name(kind));
	if ((kind == FAULT_FIRE || kind == FAULT_MANUAL) && c->has_disks)
		return err_set(e, "\"%s\" needs a run without simulated disks: with them, nodes keep their own time",
			fault_kind_name(kind));
	if (kind == FAULT_SLOW && sockets)
		return err_set(e, "\"slow\" charges a node for its JSON messages, and these nodes use sockets");
	if (kind == FAULT_SLOW && ops->deterministic && !(ops->can & FAULT_BIT(kind)))
		return err_set(e, "\"slow\" cannot be used in a test that runs two copies of one node");
	if (fault_is_of_one_message(kind) && !(ops->can & FAULT_BIT(kind)))
		return err_set(e, "\"%s\" needs --fabric sim or proc: on %s, messages do not pass through dlab",
			fault_kind_name(kind), ops->name);
	if (fault_is_of_clocks(kind) && sockets && !ops->deterministic)
		return err_set(e, "clock faults for socket servers need --fabric sim: on %s, they read the machine's clock",
			ops->name);
	if (fault_has(kind, FAULT_SOCKETS) && !sockets)
		return err_set(e, "\"%s\" acts on TCP connections, and these nodes use JSON messages", fault_kind_name(kind));
	if (!((ops->can | FAULT_BITS_COMMON | FAULT_BITS_DISK) & FAULT_BIT(kind)))
		return err_set(e, "\"%s\" needs --fabric sim: %s cannot inject it", fault_kind_name(kind), ops->name);
	if (kind == FAULT_WRITECRASH && vtime_check(e) != 0)
		return err_wrap(e, "\"writecrash\" needs to trace system calls");
	if (!fault_is_of_disks(kind) || (c->has_disks && (ops->can & FAULT_BIT(kind))))
		return 0;
	if (fabric_check_disks(ops, e) != 0)
		return -1;
	return err_set(e, "\"%s\" needs a simulated disk, which this run lacks: start it with `dlab run --disk`",
		fault_kind_name(kind));
}

int fault_check_supported(const struct fabric_ops *ops, const struct cluster *c, const struct fault *f, struct err *e)
{
	if (f->silent && c->kind == CLUSTER_SOCKETS && ops == &fabric_proc)
		return err_set(e,
			"\"silently\" needs --fabric sim or docker: on proc, the kernel closes a dead node's sockets");
	return fabric_check_fault(ops, c, f->kind, e);
}

void unavailable_faults_print(struct buf *b, unsigned kinds)
{
	buf_str(b, UNAVAILABLE_NOTE);
	for (int kind = 0; kind < FAULT_KIND_COUNT; kind++)
		if (kinds & FAULT_BIT(kind))
			buf_printf(b, " %s", fault_kind_name(kind));
}

unsigned unavailable_faults_of(const struct event *e)
{
	const size_t prefix = strlen(UNAVAILABLE_NOTE);
	unsigned kinds = 0;
	if (e->kind != EVENT_NOTE || e->text.n < prefix || memcmp(e->text.s, UNAVAILABLE_NOTE, prefix) != 0)
		return 0;
	for (size_t begin = prefix + 1, end = begin; end <= e->text.n; end++)
		if (end == e->text.n || e->text.s[end] == ' ') {
			kinds |= FAULT_BIT(fault_kind_find((struct slice){ e->text.s + begin, end - begin }));
			begin = end + 1;
		}
	return kinds & FAULT_BITS_ALL;
}

/* A silent crash is a cut, and then a reset of the node's own connections. */
int fault_check_available(unsigned unavailable, const struct fault *f, struct err *e)
{
	unsigned needed = f->silent ? FAULT_BIT(FAULT_CUT) | FAULT_BIT(FAULT_RESET) : FAULT_BIT(f->kind);
	if (!(needed & unavailable))
		return 0;
	return err_set(e, "the \"%s%s\" fault is unavailable for raw sockets on this kernel (see `dlab doctor`): use "
		"--fabric sim", fault_kind_name(f->kind), f->silent ? " silently" : "");
}
