/* txn_script.h - small histories of transactions, written as text. */
#ifndef DLAB_TXN_SCRIPT_H
#define DLAB_TXN_SCRIPT_H

#include <stdlib.h>

#include "judge/check/check_txn.h"

enum { TXNS = 8, MICROS = 6, LISTED = 16 };

struct script {
	struct txn txn[TXNS];
	struct txn_micro micro[TXNS][MICROS];
	int64_t list[TXNS][MICROS][LISTED];
	size_t n;
};

/* Histories as text:
 *
 *   "0:1-4 a1=7 r2=5,6 | 1:2-? a2=5"   client 0, from 1 to 4, appends 7 to key 1 and reads key 2 as [5 6];
 *                                      client 1 gets no answer ("-x": it failed) */

static inline void take_micro(struct script *s, struct txn *t, const char *word)
{
	size_t i = (size_t)(t - s->txn);
	char *at;
	assert(t->micro_n < MICROS);
	struct txn_micro *m = &s->micro[i][t->micro_n];
	*m = (struct txn_micro){ .f = *word == 'a' ? TXN_APPEND : TXN_READ, .list = s->list[i][t->micro_n] };
	m->key = strtoll(word + 1, &at, 10);
	assert(*at == '=');
	at++;
	if (m->f == TXN_APPEND)
		m->value = strtoll(at, &at, 10);
	for (; *at; at += *at == ',')
		s->list[i][t->micro_n][m->list_n++] = strtoll(at, &at, 10);
	t->micro_n++;
}

static inline void script_read(struct script *s, const char *text)
{
	char *copy = xstrdup(text), *rest = NULL;
	struct txn *t = NULL;
	s->n = 0;
	for (char *word = strtok_r(copy, " |", &rest); word; word = strtok_r(NULL, " |", &rest)) {
		char *at;
		if (*word == 'a' || *word == 'r') {
			assert(t);
			take_micro(s, t, word);
			continue;
		}
		assert(s->n < TXNS);
		t = &s->txn[s->n];
		*t = (struct txn){ .client = (int)strtol(word, &at, 10), .micro = s->micro[s->n], .index = s->n };
		t->call = strtoull(at + 1, &at, 10);
		t->status = at[1] == '?' ? TXN_MAYBE : at[1] == 'x' ? TXN_FAILED : TXN_OK;
		t->ret = strtoull(at + 1, NULL, 10);
		s->n++;
	}
	free(copy);
}

#endif
