/* run_command.h - the requests and faults that `dlab run` reads, which scenario files share. */
#ifndef DLAB_RUN_COMMAND_H
#define DLAB_RUN_COMMAND_H

#include "base/json.h"
#include "fault_command.h"

/* A line that changes a run is recorded in its trace as a note with this prefix. */
#define RUN_COMMAND_MARK "> "

enum {
	RUN_REQUEST_MS = 5000,     /* a request is given up after this time */
	RUN_REQUEST_BYTES = 30000, /* of its body; a node can still quote it in a message of its own */
};

struct event;

/* Without the blanks around it. */
struct slice line_trim(struct slice);
/* Removes the first word, and the blanks around it. */
struct slice line_take_word(struct slice *line);

/* Removes a JSON value that ends at a space, or else a word as a string. Owned; NULL if it is not UTF-8. */
json_t *run_take_value(struct slice *line);
/* A JSON object, or the short form "echo echo=hi". `node` is for the example in an error. The caller owns the result;
 * NULL and an error. */
json_t *run_request_parse(struct slice, const char *node, struct err *);
/* "send", or "request" as in the dashboard. */
bool run_is_send(struct slice first_word);
bool run_is_fault(struct slice first_word);
/* In place of the test in `load on TEST`. */
#define RUN_LOAD_EXAMPLES "examples"
/* `load off`, `load on [TEST]`, `load N [TEST] [reads P%] [hot P%]`, or the last with `N/s [clients N]` for N. */
struct load_command {
	bool is_on;
	int clients;       /* 0 for `on`, whose requests come at the workload's own pace */
	int rate;          /* requests a second, which the clients share; 0 unless it is `N/s` */
	struct slice test; /* borrowed from the line; empty if it names none */
	int reads_percent, hot_percent; /* -1: not given */
};
/* A whole number from 0 to 100, with or without a percent sign. */
bool run_percent_parse(struct slice, int *percent);
/* Takes the words after `load`. */
[[nodiscard]] int run_load_parse(struct slice words, struct load_command *, struct err *);
/* Takes a whole line. Any other command gives a load that is off. */
struct load_command run_load_of(struct slice line);
/* `load on`, `load N` or `load N/s`, with or without a test. */
bool run_is_load_on(struct slice line);
/* "lie" and "load", which count as faults, but which no fabric injects. */
bool run_is_live_only(struct slice first_word);
bool run_is_disk_fault(struct slice first_word);
/* What follows "lie": nodes and perhaps a test's ID, or "off", which names no node. */
[[nodiscard]]
int run_lie_parse(const struct lanes *, struct slice rest, lane_set *who, struct slice *test, struct err *);
/* Checks a whole line: a fault, or a request with or without "send". With `sockets`, a request is any text. */
[[nodiscard]] int run_command_check(const struct lanes *, struct slice, bool sockets, struct err *);
/* The line that an event records; without `s` if it records none. */
struct slice run_command_of(const struct event *);

#endif
