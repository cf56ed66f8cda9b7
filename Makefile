# The kit's commands: `make help-all` lists them. Each target is forwarded to the runner, kit/lab,
# which reads settings such as SEEDS=1000 from the environment (kit/lab/src/cli/make.rs).

CARGO ?= cargo

# Starts a program of this tree. Until the program is built, a script checks what the machine lacks,
# and cargo shows its progress.
PROGRAM = $(or $(CARGO_TARGET_DIR),$(CARGO_BUILD_TARGET_DIR),target)/debug/$1
IS_BUILT = $(and $(wildcard $(PROGRAM)),$(shell $(CARGO) --version 2>/dev/null))
START = exec env $(CARGO) run --package $1
LAUNCH = $(if $(IS_BUILT),$(START) --quiet,CARGO='$(CARGO)' sh kit/lab/needs.sh && $(START)) --

# Passes on the target, and the names of the settings on make's command line.
GIVEN = $(foreach name,$(.VARIABLES),$(if $(findstring command,$(origin $(name))),'$(name)'))
FORWARD = $(LAUNCH) make '$@' $(GIVEN)

COMMANDS = next hint list linear events log picture merge replay shrink keep cluster chaos book \
	upgrade
# These commands take a part or a lab, as in `make test-2A`.
OF_PARTS = finish test sim stress hunt watch tasks

.PHONY: help help-all clean force tests docs $(COMMANDS) $(OF_PARTS)

help help-all:
	@cat kit/lab/$@.txt

$(COMMANDS) $(OF_PARTS) $(OF_PARTS:=-) beyond beyond-:
	@$(call FORWARD,lab)

finish-%: force ; @$(call FORWARD,lab)
test-%: force ; @$(call FORWARD,lab)
sim-%: force ; @$(call FORWARD,lab)
beyond-%: force ; @$(call FORWARD,lab)
stress-%: force ; @$(call FORWARD,lab)
hunt-%: force ; @$(call FORWARD,lab)
watch-%: force ; @$(call FORWARD,lab)
tasks-%: force ; @$(call FORWARD,lab)

clean:
	@CARGO='$(CARGO)' sh kit/lab/clean.sh

.DEFAULT tests docs:
	@echo 'error: unknown target $@; `make help-all` lists the targets' >&2; exit 64

# `make -B` would report these files as unknown targets.
Makefile staff/staff.mk: ;

# Shells complete only the targets that are named, so these lines name those of tests/course.toml.
NAMED = 2 2A 2B 2C 2D 3 3R 3A 3B 4 4A 4B 5 5A
$(foreach command,$(OF_PARTS),$(NAMED:%=$(command)-%)): force
$(addprefix beyond-,2A 2B 2C 2D 3A 3B 4A 4B): force

-include staff/staff.mk
