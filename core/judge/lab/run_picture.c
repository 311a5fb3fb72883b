#include "run_picture.h"

#include "trace/lab_terms.h"
#include "registry.h"

const struct lab_picture *run_picture(struct slice lab, struct slice options)
{
	const struct lab *found = registry_find(chart_text_of(lab_of_run(lab, options)).s);
	return found && found->picture ? found->picture : &default_picture;
}
