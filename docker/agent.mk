# --- the agent of the docker fabric: one static program, so that it runs in any image ---
AGENT_PARTS = arena base byzantine_rules child event event_types fault files folder_tree hoard lanes link listening_ports local_clock node_clock pass proc_tree proto shaping time_units traitor
AGENT_OBJ = $(patsubst %.c,$(BUILD)/%.o,$(wildcard docker/*.c) $(call in_core,$(AGENT_PARTS),c))
$(BUILD)/docker/dlab-agent: $(AGENT_OBJ)
	$(call say,LINK,$@)$(CC) -static-pie -Wl,-z,relro,-z,now $(if $(COVERAGE),$(PROFILE)) -s -o $@ $^ -lm

# The sources of the agents as a number, which their image has as a label: dlab runs no agents but its own.
$(BUILD)/agent_id.h: $(sort $(wildcard docker/*.[ch] $(call in_core,$(AGENT_PARTS),[ch]))) core/sdk/c/dlab_hmac.h docker/Dockerfile
	@mkdir -p $(@D)
	$(call say,GEN,$@)echo "#define AGENT_ID \"$$(cat $^ | cksum | cut -d ' ' -f 1)\"" > $@

$(BUILD)/core/docker/docker_image.o: $(BUILD)/agent_id.h

$(BUILD)/docker/Dockerfile: docker/Dockerfile $(BUILD)/agent_id.h
	@mkdir -p $(@D)
	$(call say,GEN,$@)sed 's/#define AGENT_ID /LABEL org.dlab.agent=/' $(BUILD)/agent_id.h | cat docker/Dockerfile - > $@

$(BUILD)/docker/runtime.Dockerfile: docker/runtime.Dockerfile
	@mkdir -p $(@D)
	$(call say,GEN,$@)cp $< $@

# The build context from which dlab builds its images on first use (core/docker/docker_image.h).
$(BUILD)/docker/agent-image.tar: $(BUILD)/docker/Dockerfile $(BUILD)/docker/runtime.Dockerfile $(BUILD)/docker/dlab-agent
	$(call say,TAR,$@)tar -C $(@D) --owner=0 --group=0 --numeric-owner --mode=755 --mtime=@0 -cf $@ $(^F)

# Sanitized builds and systems without a static C library get a dlab without the agent.
STATIC_LIBC := $(word 2,$(wildcard $(foreach file,libc.a rcrt1.o,$(shell $(CC) -print-file-name=$(file) 2>/dev/null))))
AGENT_CONTEXT = $(if $(SANITIZE),,$(if $(STATIC_LIBC),$(BUILD)/docker/agent-image.tar))
$(BUILD)/dlab: | $(AGENT_CONTEXT)

.PHONY: image
image: $(BUILD)/docker/agent-image.tar ## build the docker fabric's image now instead of on first use (BASE=IMAGE: another base image)
	docker build -q $(if $(BASE),--build-arg BASE=$(BASE)) -t dlab-agent:$(VERSION) - < $<
