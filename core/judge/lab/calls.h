/* calls.h - reads the text of struct call (lab.h): the types of messages, their keys, and whether a message fits. */
#ifndef DLAB_CALLS_H
#define DLAB_CALLS_H

#include "lab.h"

struct call_key {
	struct slice name;
	struct slice type; /* "int", "[text]" */
	bool may_lack;
};

/* "transfer" of "transfer {from:int to:int}". */
struct slice call_name(const char *text);
/* The next key of "transfer {from:int to:int}"; *at is the text at first. False: there is none. */
bool call_key_next(const char **at, struct call_key *);
/* The declared type of a request's field, such as "int"; empty if it has none. The call may be NULL. */
struct slice call_field_type(const struct call *, const char *name);
/* The call whose request (or answer) has that type; NULL: none. */
const struct call *call_asked(const struct lab *, struct slice type);
const struct call *call_answered(const struct lab *, struct slice type);
/* A value that is there and has the type. */
bool call_fits(struct slice type, const json_t *);

/* "the key \"amount\" is missing, and is to be a whole number"; in the run's arena; NULL: the body has its keys. */
const char *call_misfit(struct play *, const char *text, struct slice body);
/* Whether in both bodies the same key has a value, or a member at any depth, that lacks the same type. */
bool call_misfits_alike(struct play *, const char *text, struct slice body, struct slice other);

/* The requests of a lab, each with one key left out or of another type, and messages that no lab knows: one by one, as
 * i goes up from 0. In the run's arena. SLICE_NONE: that was all. */
struct slice call_garbage(struct play *, size_t i);

#endif
