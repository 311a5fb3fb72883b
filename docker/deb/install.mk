# A path below PREFIX as one word for the shell. A leading ~/ stays outside the quotes, so that the shell expands it.
installed = $(subst "~/,~/","$(DESTDIR)$(PREFIX)/$(1)")
BIN_DIR = $(call installed,bin)
# The man page and the completions are printed by the program itself, so they are those of this version.
MAN_DIR = $(call installed,share/man/man1)
BASH_DIR = $(call installed,share/bash-completion/completions)
ZSH_DIR = $(call installed,share/zsh/site-functions)
LIB_DIR = $(call installed,lib/dlab)
SHARE_DIR = $(call installed,share/dlab)

# Demos of earlier releases started these nodes, so users' scenario files may name them.
EARLIER_DEMO_NODES = $(wildcard $(patsubst %,tests/%.py,right/raft/paper right/pbft/n1_lies wrong/chat/shows_what_arrives \
	wrong/exactly-once/retry_without_key wrong/raft-kv/reads_locally wrong/raft/commits_old_term))
# SOLUTIONS=no leaves out the reference solutions, and the demo nodes, which are derived from them.
SOLUTIONS ?= yes
$(if $(filter yes no,$(SOLUTIONS)),,$(error SOLUTIONS must be yes or no))
REFERENCES = $(if $(filter yes,$(SOLUTIONS)),solutions $(EARLIER_DEMO_NODES))
# Without them, the demos play from recordings.
DEMOS = $(wildcard stages/*/*/*.scenario)
RECORDINGS = $(if $(filter no,$(SOLUTIONS)),$(addprefix $(BUILD)/recordings/,$(notdir $(DEMOS:.scenario=.db))))
$(BUILD)/recordings/%.db: $(BUILD)/dlab $(DEMOS) $(wildcard solutions/demos/*.py solutions/*/python/*.py core/sdk/python/*.py)
	@mkdir -p $(@D)
	$(call say,RECORD,$@)work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && cd "$$work" && \
	  DLAB_HOME="$(CURDIR)" PYTHONDONTWRITEBYTECODE=1 "$(abspath $<)" demo $* --record "$(abspath $@)" </dev/null

.PHONY: install uninstall
install: $(BUILD)/dlab $(RECORDINGS) ## install dlab in DESTDIR/PREFIX (default: /usr/local)
	install -d $(BIN_DIR) $(MAN_DIR) $(BASH_DIR) $(ZSH_DIR) $(SHARE_DIR)/core
	install -m 755 $(BUILD)/dlab $(BIN_DIR)/dlab
	$(if $(AGENT_CONTEXT),install -D -m 644 -t $(LIB_DIR) $(AGENT_CONTEXT))
	rm -rf $(SHARE_DIR)/stages $(SHARE_DIR)/core/sdk
	cp -R stages $(SHARE_DIR)/stages
	$(if $(REFERENCES),,rm -rf $(SHARE_DIR)/stages/*/case-studies/*/solution)
	cp -R core/sdk $(SHARE_DIR)/core/sdk
	rm -rf $(SHARE_DIR)/solutions $(SHARE_DIR)/tests $(SHARE_DIR)/docker $(SHARE_DIR)/recordings
	$(if $(RECORDINGS),install -D -m 644 -t $(SHARE_DIR)/recordings $(RECORDINGS))
	cp -R --parents docker/grade docker/install-toolchain docker/compose.yaml docker/by-hand.py LICENSE \
		$(REFERENCES) $(SHARE_DIR)
	find $(SHARE_DIR) -name __pycache__ -prune -exec rm -rf {} +
	chmod -R u+w,a+rX $(SHARE_DIR)
	$(BUILD)/dlab man > $(MAN_DIR)/dlab.1
	$(BUILD)/dlab completion bash > $(BASH_DIR)/dlab
	$(BUILD)/dlab completion zsh > $(ZSH_DIR)/_dlab

uninstall: ## remove the installed files
	rm -rf $(SHARE_DIR) $(LIB_DIR)
	rm -f $(BIN_DIR)/dlab $(MAN_DIR)/dlab.1 $(BASH_DIR)/dlab $(ZSH_DIR)/_dlab

# Packages and archives optimize every file, and need no debug information.
# OPTIMIZE=no packages the ordinary build instead, which saves tests a second one.
FULLY_OPTIMIZED = OPT=-O2
MAKE_OPTIMIZED = $(SUBMAKE) -s $(if $(filter no,$(OPTIMIZE)),,BUILD=$(BUILD)-optimized $(FULLY_OPTIMIZED))
.PHONY: optimized
optimized:
	+@$(MAKE_OPTIMIZED)

# In a tree of its own, as Debian has it: /usr, and another folder for what zsh completes.
DEB = $(BUILD)/deb
.PHONY: deb
deb: deps-deb ## build build/dlab_VERSION_ARCHITECTURE.deb, a package for Debian and Ubuntu (SOLUTIONS=no: without reference solutions)
	+@$(MAKE_OPTIMIZED)
	@rm -rf $(DEB)
	+@$(MAKE_OPTIMIZED) install DESTDIR=$(DEB)/tree PREFIX=/usr ZSH_DIR=$(DEB)/tree/usr/share/zsh/vendor-completions
	@docker/deb/deb.sh $(DEB) $(VERSION)
