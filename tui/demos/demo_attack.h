/* demo_attack.h - judges the commands of a puzzle's run, if the puzzle has a twin (attack.h). */
#ifndef DLAB_DEMO_ATTACK_H
#define DLAB_DEMO_ATTACK_H

#include "model/source.h"
#include "session/attack.h"

[[nodiscard]]
int demo_judge_attack(const struct scenario *puzzle, struct source *, struct attack_result *, struct err *);
/* Appends the commands of a step as a player would type them, separated by semicolons. */
void demo_print_commands(struct buf *, const struct scenario *, size_t step);

#endif
