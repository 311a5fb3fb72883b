/* The tables in stages/manual/histories.md say what the table of transactional models says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/files.h"
#include "judge/check/txn_model.h"

struct page {
	const char *heading;          /* the first cell of the current table's header */
	int model_tables;             /* they come in the order of enum txn_order */
	const char *group[TXN_KINDS]; /* borrowed from the text */
	size_t model_names, refused_names;
};

static const char *next_word(char **cell)
{
	return strtok_r(NULL, " ,`", cell);
}

static size_t count_words(const char *words)
{
	size_t n = *words != '\0';
	for (; *words; words++)
		n += *words == ' ';
	return n;
}

static unsigned kinds_in_group(const struct page *p, const char *group)
{
	unsigned kinds = 0;
	for (int kind = 0; kind < TXN_KINDS; kind++) {
		if (!p->group[kind])
			fail_msg("the page lacks the anomaly %s", txn_kind_name(kind));
		else if (strcmp(p->group[kind], group) == 0)
			kinds |= TXN_KIND(kind);
	}
	assert_true(kinds);
	for (int kind = TXN_G2; kind > TXN_G_SINGLE; kind--)
		kinds |= kinds & TXN_KIND(kind) ? TXN_KIND(kind - 1) : 0;
	return kinds;
}

static void check_anomaly(struct page *p, char *names, char *group)
{
	const char *name = next_word(&names);
	int kind = 0;
	while (kind < TXN_KINDS && strcmp(txn_kind_name(kind), name) != 0)
		kind++;
	if (kind == TXN_KINDS)
		fail_msg("there is no anomaly %s", name);
	else
		p->group[kind] = next_word(&group);
}

static void check_model(struct page *p, char *names, char *groups)
{
	unsigned forbids = kinds_in_group(p, "G0");
	for (const char *group; (group = next_word(&groups));)
		forbids |= kinds_in_group(p, group);
	for (const char *name; (name = next_word(&names)); p->model_names++) {
		struct err e;
		const struct txn_model *m = txn_model_find(slice_of(name), &e);
		if (!m || m->forbids != forbids || m->order != p->model_tables - 1)
			fail_msg("the page and the code disagree about %s", name);
	}
}

static void check_refusal(struct page *p, char *names)
{
	for (const char *name; (name = next_word(&names)); p->refused_names++) {
		struct err e;
		assert_null(txn_model_find(slice_of(name), &e));
		assert_non_null(strstr(e.text, "cannot be checked"));
	}
}

static void check_row(struct page *p, char *row)
{
	char *first = strtok_r(NULL, "|", &row), *second = strtok_r(NULL, "|", &row);
	if (!p->heading) {
		p->heading = next_word(&first);
		p->model_tables += strcmp(p->heading, "Model") == 0;
	} else if (strcmp(p->heading, "Anomaly") == 0) {
		check_anomaly(p, first, second);
	} else if (strcmp(p->heading, "Model") == 0) {
		check_model(p, first, second);
	} else if (strcmp(p->heading, "Refused") == 0) {
		check_refusal(p, first);
	}
}

static void the_page_lists_every_anomaly_and_model(void **)
{
	struct buf text = BUF_EMPTY;
	struct page p = { .heading = NULL };
	struct err e;
	assert_int_equal(file_read(DLAB_TESTS "/../stages/manual/histories.md", 1 << 20, &text, &e), 0);
	char *rest = strstr(text.s, "\n## Isolation levels\n");
	assert_non_null(rest);
	for (char *line; (line = strtok_r(NULL, "\n", &rest));)
		if (*line != '|')
			p.heading = NULL;
		else if (line[1] != '-')
			check_row(&p, line);
	size_t model_names = 0, refused_names = 0;
	for (const struct txn_model *m = txn_models; m->name; m++)
		model_names += 1 + count_words(m->aliases);
	for (const struct txn_refusal *r = txn_refusals; r->names; r++)
		refused_names += count_words(r->names);
	assert_int_equal(p.model_names, model_names);
	assert_int_equal(p.refused_names, refused_names);
	buf_done(&text);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(the_page_lists_every_anomaly_and_model) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
