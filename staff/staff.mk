# The commands for the course's staff, which are not handed out. Each target is forwarded to the
# program `staff` (staff/src/cli/make.rs).

STAFF = check check-all quick unit-tests handout exercise grade check-course packages example \
	selftest reached zoo zoo-correct zoo-alarms zoo-explain zoo-hunt zoo-schedules bench \
	check-sources check-seeds check-reference check-handouts check-zoo
STAFF += reports sweep zoo-check

.PHONY: clean-editions staff-help $(STAFF)

$(STAFF):
	@$(call FORWARD,staff)

# With EDITION, `staff edition` runs the target in the tree of that edition. Other programs may set
# this name in the environment, so there it counts only if it names an edition.
ifneq ($(or $(findstring command,$(origin EDITION)),$(wildcard editions/$(EDITION)/edition.toml)),)
FORWARD = $(call LAUNCH,staff) edition $1 make '$@' $(GIVEN)
endif

# MIT's own targets, which only the edition of 2026 has.
ifeq ($(EDITION),2026)
kvsrv1 lock1 raft1 rsm1 kvraft1 shardkv: force
	@$(call FORWARD,lab)
endif

clean: clean-editions

clean-editions:
	@for tree in "$(or $(CARGO_TARGET_DIR),target)"/editions/*/; do \
		[ ! -d "$$tree" ] || (echo "in $$tree:" && cd "$$tree" && \
			CARGO_TARGET_DIR=target sh kit/lab/clean.sh); \
	done

help-all: staff-help

staff-help:
	@cat staff/help.txt; echo; echo 'For students and staff:'

# Scripts for earlier versions put these words before a check.
idle-% logged-%: force
	@$(MAKE) --no-print-directory $*
