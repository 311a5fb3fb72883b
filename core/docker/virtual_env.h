/* virtual_env.h - finds the packages of a Python virtual environment (PEP 405). */
#ifndef DLAB_VIRTUAL_ENV_H
#define DLAB_VIRTUAL_ENV_H

/* The real path of site-packages if `program` is an environment's interpreter, or NULL. The caller frees it. */
char *virtual_env_packages(const char *program);

#endif
