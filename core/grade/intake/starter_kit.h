/* starter_kit.h - a fresh workspace for each language, in FOLDER/LANGUAGE. It supplies the commands and files that a
 * submission lacks, and the code that the similarity check ignores. */
#ifndef DLAB_STARTER_KIT_H
#define DLAB_STARTER_KIT_H

#include "intake.h"

[[nodiscard]] int starter_kit_make(const char *folder, const char *course_folder /* or NULL */, struct err *);
/* The starter's dlab.json entry for in->lab; owned. NULL if there is none. */
json_t *starter_kit_entry(struct intake *, const char *language);
/* Copies a file of the language's starter to the same path below `folder`, which is relative to the workspace. */
[[nodiscard]] int starter_kit_add(struct intake *, const char *language, const char *file, const char *folder,
	struct err *);
/* Adds the SDK and build files that the entry needs and the workspace lacks. */
[[nodiscard]] int starter_kit_complete(struct intake *, const json_t *entry, struct err *);
/* The program of a build command, or the starter's makefile (java.mk, rust.mk) if the command names one. */
const char *starter_kit_build_tool(const json_t *build);
/* Whether the command is the one with which that language's starter builds in->lab, by this tool. */
bool starter_kit_has_build(struct intake *, const char *language, const char *tool, const json_t *build);
/* Whether a submitted file contains the phrase. */
bool intake_file_mentions(struct intake *, const char *file, const char *phrase);
/* The language whose default build suits a submitted file; NULL if there is none. */
const char *starter_kit_language(struct intake *, const char *file);
/* Whether the submission uses the SDK for Java without packages, which it need not contain. */
bool starter_kit_is_flat_java(struct intake *);
/* Whether a submitted script loads the SDK from the folder above its own. */
bool starter_kit_needs_parent(struct intake *, const char *file);

#endif
