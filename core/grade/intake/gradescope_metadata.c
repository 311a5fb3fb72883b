#include "download.h"

#include <stdlib.h>
#include <yaml.h>

#include "base/encoding.h"
#include "base/files.h"
#include "base/install_advice.h"
#include "grade/intake/people/identity.h"
#include "net/shared_library.h"
#include "platform.h"
#include "records.h"
#include "timestamp.h"

enum { METADATA_BYTES = 1 << 30 }; /* it has the autograder's output for every attempt */

#define YAML_FUNCTIONS(X) \
	X(yaml_parser_initialize) X(yaml_parser_set_input_string) X(yaml_parser_load) X(yaml_parser_delete) \
	X(yaml_document_get_root_node) X(yaml_document_get_node) X(yaml_document_delete)

struct reader {
	YAML_FUNCTIONS(LIBRARY_MEMBER) /* first, so that shared_library_load can fill them */
	yaml_document_t document;
};

static const char *const yaml_names[] = { YAML_FUNCTIONS(LIBRARY_NAME) NULL };

static const yaml_node_t *node_at(struct reader *r, int index)
{
	return r->yaml_document_get_node(&r->document, index);
}

/* "" for null, and for anything but a scalar. */
static const char *text_of(const yaml_node_t *node)
{
	if (!node || node->type != YAML_SCALAR_NODE)
		return "";
	const char *text = (const char *)node->data.scalar.value;
	return node->data.scalar.style == YAML_PLAIN_SCALAR_STYLE && word_in(text, "~ null") ? "" : text;
}

/* Ruby writes a key that is a symbol with a leading colon. */
static const yaml_node_t *member(struct reader *r, const yaml_node_t *mapping, const char *key)
{
	if (!mapping || mapping->type != YAML_MAPPING_NODE)
		return NULL;
	for (const yaml_node_pair_t *p = mapping->data.mapping.pairs.start; p < mapping->data.mapping.pairs.top; p++) {
		const char *name = text_of(node_at(r, p->key));
		if (strcmp(name + (*name == ':'), key) == 0)
			return node_at(r, p->value);
	}
	return NULL;
}

/* Ruby writes a string of unknown encoding in Base64, which is of no use as a name. */
static void set_field(json_t *object, const char *field, const yaml_node_t *node)
{
	if (node && !strstr((const char *)node->tag, "binary"))
		person_set(object, field, text_of(node));
}

static json_t *read_people(struct reader *r, const yaml_node_t *list)
{
	static const char *const keys[][2] = { { "name", "name" }, { "sid", "number" }, { "email", "email" } };
	json_t *people = json_array();
	for (const yaml_node_item_t *i = list->data.sequence.items.start; i < list->data.sequence.items.top; i++) {
		json_t *person = json_object();
		for (size_t k = 0; k < ARRAY_LEN(keys); k++)
			set_field(person, keys[k][1], member(r, node_at(r, *i), keys[k][0]));
		json_array_append_new(people, person);
	}
	return people;
}

/* Without an autograder, every attempt has the score 0. NULL if there are no other attempts. */
static json_t *read_history(struct reader *r, const yaml_node_t *entry)
{
	const yaml_node_t *list = member(r, entry, "history");
	if (!list || list->type != YAML_SEQUENCE_NODE || list->data.sequence.items.start == list->data.sequence.items.top)
		return NULL;
	double exported = strtod(text_of(member(r, entry, "score")), NULL);
	json_t *history = json_array();
	for (const yaml_node_item_t *i = list->data.sequence.items.start; i < list->data.sequence.items.top; i++) {
		const char *score = text_of(member(r, node_at(r, *i), "score"));
		json_t *attempt = json_object();
		set_field(attempt, "submitted", member(r, node_at(r, *i), "created_at"));
		if (*score && exported > 0 && strtod(score, NULL) <= exported)
			keys_add(attempt, "no_better");
		json_array_append_new(history, attempt);
	}
	return history;
}

/* A team has the latest dates of its members. */
json_t *gradescope_dates(const json_t *metadata)
{
	static const char *const keys[][2] = { { "due_date", "due" }, { "late_due_date", "cutoff" } };
	const json_t *common = json_get(metadata, "assignment"), *user;
	json_t *dates = json_pack("{s:s, s:s}", "due", json_text(common, "due_date"),
		"class_due", json_text(common, "due_date"));
	for (size_t k = 0; k < ARRAY_LEN(keys); k++) {
		const json_t *latest = common;
		list_foreach(json_get(metadata, "users"), user)
			if (timestamp_seconds(json_get(user, "assignment"), keys[k][0]) > timestamp_seconds(latest, keys[k][0]))
				latest = json_get(user, "assignment");
		if (latest != common)
			person_set(dates, keys[k][1], json_text(latest, keys[k][0]));
	}
	return dates;
}

/* The export has no due dates of its own, so the autograder leaves them in its results (run_autograder). */
static json_t *read_dates(struct reader *r, const yaml_node_t *entry)
{
	const yaml_node_t *data = member(r, member(r, entry, "results"), "extra_data");
	json_t *metadata = json_loads(text_of(member(r, data, "dlab_dates")), 0, NULL);
	json_t *dates = metadata ? gradescope_dates(metadata) : NULL;
	json_decref(metadata);
	return dates;
}

static int read_submissions(struct reader *r, json_t *all, struct err *e)
{
	const yaml_node_t *root = r->yaml_document_get_root_node(&r->document);
	if (!root || root->type != YAML_MAPPING_NODE)
		return err_set(e, "it lists no submissions; export them again");
	for (const yaml_node_pair_t *p = root->data.mapping.pairs.start; p < root->data.mapping.pairs.top; p++) {
		const yaml_node_t *key = node_at(r, p->key), *entry = node_at(r, p->value);
		const yaml_node_t *submitters = member(r, entry, "submitters");
		if (!submitters || submitters->type != YAML_SEQUENCE_NODE)
			return err_set(e, "line %zu: \"%s\" has no list of submitters", key->start_mark.line + 1, text_of(key));
		if (json_get(all, text_of(key)))
			return err_set(e, "line %zu: \"%s\" is listed twice", key->start_mark.line + 1, text_of(key));
		json_t *submission = json_pack("{s:o, s:o*, s:o*}", "people", read_people(r, submitters),
			"history", read_history(r, entry), "dates", read_dates(r, entry));
		set_field(submission, "submitted", member(r, entry, "created_at"));
		json_object_set_new(all, text_of(key), submission);
	}
	return 0;
}

static int parse(struct buf *text, json_t *all, struct err *e)
{
	struct reader r = { 0 };
	yaml_parser_t parser;
	int rc;
	if (!shared_library_load("libyaml-0.so.2", yaml_names, &r))
		return err_set(e, "reading it needs libyaml (%s)", advice_for_packages("libyaml-0-2"));
	if (!r.yaml_parser_initialize(&parser))
		return err_set(e, "out of memory");
	encoding_to_utf8(text);
	r.yaml_parser_set_input_string(&parser, (const unsigned char *)buf_cstr(text), text->n);
	if (r.yaml_parser_load(&parser, &r.document)) {
		rc = read_submissions(&r, all, e);
		r.yaml_document_delete(&r.document);
	} else if (parser.error == YAML_READER_ERROR) {
		rc = err_set(e, "byte %zu is not valid YAML: %s", parser.problem_offset + 1, parser.problem);
	} else {
		rc = err_set(e, "line %zu is not valid YAML: %s", parser.problem_mark.line + 1,
			parser.problem ? parser.problem : "out of memory");
	}
	r.yaml_parser_delete(&parser);
	return rc;
}

json_t *gradescope_metadata_read(const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *all = json_object();
	int rc = file_read(path, METADATA_BYTES, &text, e);
	if (rc == 0 && parse(&text, all, e) != 0)
		rc = err_wrap(e, GRADESCOPE_METADATA);
	buf_done(&text);
	if (rc == 0)
		return all;
	json_decref(all);
	return NULL;
}
