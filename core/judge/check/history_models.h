/* history_models.h - the models of ops_file.c that have files of their own. See struct ops_object. */
#ifndef DLAB_HISTORY_MODELS_H
#define DLAB_HISTORY_MODELS_H

#include "ops_file.h"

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
