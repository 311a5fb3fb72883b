# The relocatable archive. A container of the oldest supported Debian builds it, so that it runs on every later glibc.
ARCHIVE_BUILD = build-archive
ARCHIVE_BASE ?= debian:bullseye-slim
ARCHIVE_BUILDER = dlab-archive-builder:$(VERSION)
ARCHIVE_TREE = $(ARCHIVE_BUILD)/archive/dlab-$(VERSION)
# DT_RPATH, unlike DT_RUNPATH, also applies to the libraries' own dependencies, and precedes LD_LIBRARY_PATH.
ifeq ($(BUILD),$(ARCHIVE_BUILD))
LDFLAGS_ALL += -Wl,--disable-new-dtags,-rpath,'$$ORIGIN/../lib/dlab'
endif

.PHONY: archive archive-in-container
archive: ## build build/dlab-VERSION-linux-MACHINE.tar.gz, which runs wherever it is unpacked; needs Docker (SOLUTIONS=no)
	@command -v docker >/dev/null || { echo 'make archive needs Docker, to build on Debian 11.' >&2; exit 1; }
	tar -c docker/archive/Dockerfile docker/install-toolchain tests/tools/install.sh | \
		docker build -q $(DOCKER_BUILD_OPTIONS) --build-arg BASE=$(ARCHIVE_BASE) -t $(ARCHIVE_BUILDER) \
		-f docker/archive/Dockerfile -
	docker run --rm --init --network none --security-opt label=disable -v "$$PWD:/dlab" \
		-e SOURCE_DATE_EPOCH="$${SOURCE_DATE_EPOCH:-$$(git log -1 --format=%ct 2>/dev/null)}" \
		$(ARCHIVE_BUILDER) make archive-in-container JOBS=$(JOBS) SOLUTIONS=$(SOLUTIONS)
	@mkdir -p $(BUILD)
	@mv -v $(ARCHIVE_BUILD)/archive/*.tar.gz $(BUILD)/

archive-in-container:
	@rm -rf $(ARCHIVE_BUILD)/archive
	+@$(SUBMAKE) -s BUILD=$(ARCHIVE_BUILD) $(FULLY_OPTIMIZED) install DESTDIR=$(ARCHIVE_BUILD)/archive
	@mv $(ARCHIVE_BUILD)/archive$(PREFIX) $(ARCHIVE_TREE)
	@docker/archive/archive.sh $(ARCHIVE_TREE) -linux-$$(uname -m)$(if $(filter no,$(SOLUTIONS)),-no-solutions).tar.gz
