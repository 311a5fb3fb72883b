/* ops_file.h - interprets a recorded history (history_file.h) as operations on a model, and checks its levels. */
#ifndef DLAB_OPS_FILE_H
#define DLAB_OPS_FILE_H

#include "consistency.h"
#include "history_file.h"

enum { OPS_LEVELS_MAX = 6 };

struct ops_verb;
struct ops_file;

/* A model: the kind of object that the clients share. */
struct ops_object {
	const char *name;
	const char *aliases;              /* its names in other tools, separated by spaces */
	const struct lin_model *model;
	const struct ops_verb *verbs;     /* NULL: transactions or kafka */
	const struct consistency *levels; /* ended by one without a name */
	/* Validates and completes the operations; may be NULL. */
	int (*prepare)(struct arena *, struct ops_file *, struct err *);
	/* Fills in reports[level], or all reports with CONSISTENCY_ALL. Their evidence indexes history.op. */
	void (*judge)(struct arena *, const struct ops_file *, int level, struct consistency_report *reports);
};
extern const struct ops_object ops_objects[]; /* ended by one without a name */
const struct ops_object *ops_object_find(const char *name);

struct ops_options {
	const struct ops_object *object; /* NULL: infer it from the operations */
	const char *initial;             /* EDN: a register's or counter's initial value, or a bank's total; may be NULL */
	bool ignore_nil_reads;           /* as in Knossos, a register read of nil matches any value */
};

struct ops_file {
	struct history_file history;
	const struct ops_object *object;
	struct lin_op *op;                /* by call, without failed operations; `index` is the place in history.op */
	size_t n;
	bool keyed, ignore_nil_reads;
	int64_t initial;                  /* EDN_NIL by default */
	struct txn_history *transactions;
	struct kafka_op *log_ops;         /* the kafka model: one for each of history.op */
	const char *note;                 /* an assumption that the user should know about, or NULL */
};

/* Allocates in the arena; *f must not move afterwards. Returns -1 and an error that names the line on bad input. */
int ops_read(struct arena *, struct slice text, const struct ops_options *, struct ops_file *f, struct err *);
/* Calls the model's `judge`, and names the operation that accounts for each failure, where there is one. */
void ops_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *reports);
/* Makes a copy whose `op` also has the failed operations, as LIN_MAYBE. False if the model refuses their values. */
bool ops_include_failed(struct arena *, const struct ops_file *, struct ops_file *all);
/* Transactions have more consistency models (txn_model.h) than levels. This makes the named model the only level of
 * f->object, which must hold transactions. Returns -1 and an error if that model is unknown or cannot be checked. */
int txn_history_select(struct arena *, struct ops_file *f, const char *model, struct err *);
/* "client 1 writes 3 to x" */
void ops_say(struct buf *, const struct ops_file *, const struct recorded_op *);

/* --- the models of ops_file.c that have files of their own. See struct ops_object --- */
extern const struct lin_model append_model;
int append_prepare(struct arena *, struct ops_file *, struct err *);

extern const struct consistency set_levels[];
void set_history_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *);

void counter_history_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *);

extern const struct consistency echo_levels[], unique_id_levels[];
void echo_history_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *);
void unique_id_history_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *);

extern const struct consistency bank_levels[];
int bank_history_prepare(struct arena *, struct ops_file *, struct err *);
void bank_history_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *);

extern const struct consistency kafka_levels[];
bool kafka_history_fits(const struct history_file *);
int kafka_history_prepare(struct arena *, struct ops_file *, struct err *);
void kafka_history_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *);

extern const struct consistency txn_levels[];
int txn_history_prepare(struct arena *, struct ops_file *, struct err *);
void txn_history_judge(struct arena *, const struct ops_file *, int level, struct consistency_report *);

#endif
