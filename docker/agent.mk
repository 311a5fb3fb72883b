# --- the agent of the docker fabric: one static program, so that it runs in any image ---
AGENT_PARTS = base/arena base/array base/base base/files base/folder_tree base/hash_table base/pass \
	docker/byzantine_rules docker/shaping fabric/link fabric/node_clock fabric/traitor process/child process/hoard \
	process/listening_ports process/proc_tree trace/event trace/event_types trace/fault trace/lanes trace/proto \
	vtime/local_clock vtime/time_units
AGENT_FILES := $(sort $(wildcard docker/*.[ch] $(AGENT_PARTS:%=core/%.[ch])))
AGENT_OBJ = $(patsubst %.c,$(BUILD)/%.o,$(filter %.c,$(AGENT_FILES)))
-include $(AGENT_OBJ:.o=.d)
$(BUILD)/docker/dlab-agent: $(AGENT_OBJ)
	$(call say,LINK,$@)$(CHECKED_CC) -static-pie -Wl,-z,relro,-z,now $(PROFILE) -s -o $@ $^ -lm

# The sources of the agents as a number, which their image has as a label: dlab runs no agents but its own.
$(BUILD)/agent_id.h: $(AGENT_FILES) core/sdk/c/dlab_hmac.h docker/Dockerfile
	@mkdir -p $(@D)
	$(call say,GEN,$@)echo "#define AGENT_ID \"$$(cat $^ | cksum | cut -d ' ' -f 1)\"" > $@

$(BUILD)/core/docker/docker_image.o: $(BUILD)/agent_id.h

$(BUILD)/docker/Dockerfile: docker/Dockerfile $(BUILD)/agent_id.h
	@mkdir -p $(@D)
	$(call say,GEN,$@)sed 's/#define AGENT_ID /LABEL org.dlab.agent=/' $(BUILD)/agent_id.h | cat docker/Dockerfile - > $@

IMAGE_FILES = $(BUILD)/docker/runtime.Dockerfile $(BUILD)/docker/install-toolchain
$(IMAGE_FILES): $(BUILD)/%: %
	@mkdir -p $(@D)
	$(call say,GEN,$@)cp $< $@

# The build context from which dlab builds its images on first use (core/docker/docker_image.h).
$(BUILD)/docker/agent-image.tar: $(BUILD)/docker/Dockerfile $(IMAGE_FILES) $(BUILD)/docker/dlab-agent
	$(call say,TAR,$@)tar -C $(@D) --owner=0 --group=0 --numeric-owner --mode=755 --mtime=@0 -cf $@ $(^F)

# Sanitized builds and systems without a static C library get a dlab without the agent.
STATIC_LIBC := $(word 2,$(wildcard $(foreach file,libc.a rcrt1.o,$(shell $(CC) -print-file-name=$(file) 2>/dev/null))))
AGENT_CONTEXT = $(if $(SANITIZE),,$(if $(STATIC_LIBC),$(BUILD)/docker/agent-image.tar))
$(BUILD)/dlab: | $(AGENT_CONTEXT)

.PHONY: image
image: $(BUILD)/docker/agent-image.tar ## build the docker fabric's image now instead of on first use (BASE=IMAGE: another base image)
	docker build -q $(if $(BASE),--build-arg BASE=$(BASE)) -t dlab-agent:$(VERSION) - < $<
