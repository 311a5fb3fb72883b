#include "gateway.h"

static const unsigned char client_page_html[] = {
#embed "client_page.html" suffix(, 0)
};
static const unsigned char client_page_css[] = {
#embed "client_page.css" suffix(, 0)
};
static const unsigned char client_page_js[] = {
#embed "client_page.js" suffix(, 0)
};


static void serve_page_file(struct http_request *r, const char *content_type, const char *text)
{
	static const char policy[] = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
		"img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
	static const char *const headers[] = { "Content-Security-Policy", policy, "Referrer-Policy", "same-origin", NULL };
	http_respond(r, HTTP_OK, content_type, slice_of(text), headers);
}

/* Takes the document. */
static void serve_document(struct http_request *r, json_t *document)
{
	struct buf text = BUF_EMPTY;
	json_print(&text, document);
	http_respond_json(r, HTTP_OK, buf_as_slice(&text), NULL);
	buf_done(&text);
	json_decref(document);
}

static json_t *describe_lab_for_page(const struct audience *a)
{
	const struct served_requests *s = a->requests;
	json_t *nodes = json_array();
	for (int node = 0; node < play_nodes(s->play); node++)
		json_array_append_new(nodes, json_string(play_node_name(s->play, node)));
	return json_pack("{ss?ss?sbsisosososo}", "id", s->lab ? s->lab->id : NULL, "title", s->lab ? s->lab->title : NULL,
		"shared", a->is_shared, "text_limit", VISITOR_TEXT_CHARACTERS, "nodes", nodes,
		"forms", page_forms(s, a->is_shared), "reads", page_reads(s), "types", page_types(s));
}

/* "run" changes with an undo and with the next activity, after which the numbers of events mean something else. */
static json_t *describe_state_for_page(struct audience *a, const struct visitor *v, const struct http_request *r)
{
	struct play *p = a->requests->play;
	const char *posts = http_header(r, "Dlab-Events");
	bool is_paused = audience_is_paused(a), wants_all = slice_is(r->query, "all");
	json_t *feeds = json_object();
	for (int node = 0; node < play_nodes(p) && !is_paused; node++)
		if (wants_all || node == v->node)
			json_object_set_new(feeds, play_node_name(p, node), page_feeds_view(a->feeds, node, posts));
	return json_pack("{sisssbsbsosO*s{sIsI}}", "run", a->run_id, "node", play_node_name(p, v->node),
		"paused", is_paused, "stopped", audience_clock_is_stopped(a), "feeds", feeds,
		"violation", is_paused ? NULL : a->violation,
		"last_call", "tag", (json_int_t)v->last_tag, "event", (json_int_t)v->last_call_seq);
}

static void serve_page_state(struct audience *a, struct http_request *r)
{
	struct visitor *v = audience_admit(a, r);
	if (v && a->is_shared && !visitor_may_refresh(v))
		http_refuse(r, HTTP_TOO_MANY, "too many refreshes");
	else if (v)
		serve_document(r, describe_state_for_page(a, v, r));
}

bool page_serve(struct audience *a, struct http_request *r)
{
	if (strcmp(r->path, "/") == 0 && http_wants_html(r))
		serve_page_file(r, "text/html; charset=utf-8", (const char *)client_page_html);
	else if (strcmp(r->path, PAGE_PREFIX "style.css") == 0)
		serve_page_file(r, "text/css; charset=utf-8", (const char *)client_page_css);
	else if (strcmp(r->path, PAGE_PREFIX "script.js") == 0)
		serve_page_file(r, "text/javascript; charset=utf-8", (const char *)client_page_js);
	else if (strcmp(r->path, PAGE_PREFIX "lab") == 0)
		serve_document(r, describe_lab_for_page(a));
	else if (strcmp(r->path, PAGE_PREFIX "state") == 0)
		serve_page_state(a, r);
	else
		return false;
	return true;
}
