# The kit's commands: `make help-all` lists them. Each target is forwarded to the runner, kit/lab,
# which reads settings such as SEEDS=1000 from the environment (kit/course/src/settings.rs).

CARGO ?= cargo

# Builds and starts a program of this tree. Before its first build, a script checks what the machine
# lacks, and the user gets a page to read.
PROGRAM = $(or $(CARGO_TARGET_DIR),$(CARGO_BUILD_TARGET_DIR),target)/debug/$1
IS_BUILT = [ -e '$(PROGRAM)' ] && $(CARGO) --version >/dev/null 2>&1
BUILD = CARGO='$(CARGO)' BUILT='$(if $(DIRECT),$(PROGRAM))' sh kit/lab/build.sh $1
FIRST_BUILD = CARGO='$(CARGO)' sh kit/lab/needs.sh && $(BUILD) $(FIRST_PAGE) $(BESIDE)
FIRST_PAGE = docs/start-here.md
# One Cargo also compiles the crates that the command needs next, so that no core is idle.
BESIDE = $(if $(filter test% sim% hunt% finish%,$@),hunt,$(if $(filter watch% next,$@),labrpc))
ENSURE_BUILT = if $(IS_BUILT); then $(BUILD); else $(FIRST_BUILD); fi

# The runner knows whether Cargo would build it again (kit/lab/src/run/fresh.rs). Only Cargo can
# pass on its own arguments, as in CARGO='cargo +1.90'.
DIRECT = $(if $(word 2,$(CARGO)),,$(filter lab,$1))
RUNNER = env CARGO_MANIFEST_DIR="$$PWD" '$(PROGRAM)'
IF_CURRENT = $(if $(DIRECT),$(RUNNER) --is-current 2>/dev/null && exec $(RUNNER) $(WORDS);)

# Passes on the target, and the names of the settings on make's command line.
GIVEN = $(foreach name,$(.VARIABLES),$(if $(findstring command,$(origin $(name))),'$(name)'))
WORDS = make '$@' $(GIVEN)
FORWARD = $(IF_CURRENT) $(ENSURE_BUILT) || exit; $(IF_CURRENT) \
	exec env $(CARGO) run --package $1 --quiet -- $(WORDS)

COMMANDS = next hint list linear events log picture merge replay shrink keep cluster chaos book
COMMANDS += mapreduce
# These commands take a part or a lab, as in `make test-2A`.
OF_PARTS = finish test sim stress hunt watch tasks solution

.PHONY: help help-all clean upgrade force $(COMMANDS) $(OF_PARTS)

# Prints a page without the passages of other editions.
HELP = sed -e '/^<!--.*-->$$/d' -e '/^<!--/,/^-->/d' docs/$@.txt

help help-all:
	@$(HELP)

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
solution-%: force ; @$(call FORWARD,lab)

# With DIR, this tree upgrades another one. Other programs may set DIR in the environment.
UPGRADER = upgrade
upgrade: FIRST_PAGE = docs/setup.md
upgrade:
	@$(call FORWARD,$(if $(findstring command,$(origin DIR)),$(UPGRADER),lab))

clean:
	@CARGO='$(CARGO)' sh kit/lab/clean.sh

TABLE := $(firstword $(wildcard editions/$(strip $(EDITION))/course.toml) tests/course.toml)

# MIT's own targets, if the edition has them, as in: make RUN="-run Basic" raft1
OF_MIT := $(shell sed -n '/^\[edition.targets]/,/^\[/s/^\([a-z0-9]*\) *=.*/\1/p' $(TABLE))
$(OF_MIT): force ; @$(call FORWARD,lab)

# Otherwise, make would say that a folder is up to date.
FOLDERS := $(filter-out $(OF_MIT),tests docs $(patsubst %/src,%,$(wildcard */src)))
.PHONY: $(FOLDERS)
.DEFAULT $(FOLDERS):
	@echo 'error: unknown target $@; `make help-all` lists the targets' >&2; exit 64

# `make -B` would report these files as unknown targets.
Makefile staff/staff.mk: ;

# Shells complete only the targets that are named, so these lines name the labs and parts.
NAMED := $(sort $(shell sed -n 's/^name = "\(\([0-9]\)[A-Z]\)".*/\1 \2/p' $(TABLE)))
$(foreach command,$(OF_PARTS),$(NAMED:%=$(command)-%)): force
$(shell sed -n 's/^name = "\(beyond-..\)".*/\1/p' $(TABLE)): force

-include staff/staff.mk
