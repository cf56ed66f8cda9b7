//! The step `gradescope`: runs the scripts in `staff/gradescope` as root, with the real user
//! `nobody`. Only their folders and their part differ, and nothing is downloaded.

use super::CheckRun;
use super::grading::{GradingFolder, MAJORITY_CONDITION, require_text, run_and_echo};
use super::programs::output;
use checks::tools::answer;
use checks::tree::{read_text, write_file, write_script};
use course::{CauseId, Error, Result, about, root};
use serde_json::Value;
use staff::isolation::cargo_home;
use staff::work_tree::{remove, set_mode};
use std::process::Command;
use std::{env, process};

const SEED: &str = "1234567890";

/// Stands in for rustup's installer, and copies the Rust that runs this check.
const INSTALLER: &str = r#"#!/bin/sh
cat <<'END'
echo "mock: rustup-init $*"
mkdir -p "$CARGO_HOME"
cp -a "$OUR_RUST/bin" "$OUR_RUST/lib" "$OUR_CARGO/registry" "$CARGO_HOME"
[ ! -e "$OUR_CARGO/config.toml" ] || cp "$OUR_CARGO/config.toml" "$CARGO_HOME"
chmod -R a+rX "$CARGO_HOME"
END
"#;

/// Says which user compiles, and what that user can reach.
const WITNESS: &str = r#"#!/bin/sh
case "$*" in *"--crate-name raft "*)
    { id -un; ls "$TOP/autograder/source/" "$TOP/autograder/grades/" "$TOP/autograder/results/"; } \
        >> "$TOP/witnessed" 2>/dev/null
esac
exec "$(dirname "$0")/real-rustc" "$@"
"#;

const COPY_CLONE: &str = r#"git ls-files -z | tar -c --null -T - | tar -x -C "$0""#;

pub fn check(check: &CheckRun) -> Result<()> {
    if answer(Command::new("id").arg("-u")).is_none_or(|user| user.trim() != "0") {
        check.leave_open("Gradescope's scripts", "run this step as root");
        return Ok(());
    }
    // The folders above this clone may be closed to other users.
    let image = GradingFolder::new(env::temp_dir().join(format!("gradescope-{}", process::id())))?;
    set_up(&image)?;
    let top = image.path.display().to_string();
    let rustc = image.path.join("opt/cargo/bin/rustc");
    std::fs::rename(&rustc, rustc.with_file_name("real-rustc")).map_err(about(&rustc))?;
    write_script(&rustc, &WITNESS.replace("$TOP", &top))?;
    write_file(&image.path.join("witnessed"), "")?;
    set_mode(&image.path.join("witnessed"), 0o666)?;

    image.write_submission("autograder/submission/my-raft", "granted < quorum(3)")?;
    let results = grade(&image)?;
    if !results["score"].as_f64().is_some_and(|score| (1.0..100.0).contains(&score)) {
        return Err(Error::found(format!("the wrong solution needs some points:\n{results:#}")));
    }
    require_text("results.json", &results.to_string(), CauseId::ElectedByMajority.claim())?;
    let witnessed = image.read("witnessed")?;
    if witnessed.is_empty() || witnessed.lines().any(|line| line != "nobody") {
        return Err(Error::found(format!("`nobody` must compile, and see nothing:\n{witnessed}")));
    }
    let grade_file: Value =
        serde_json::from_str(&image.read("autograder/grades/submission/grade.json")?)
            .unwrap_or_default();
    let evidence = format!(
        "autograder/grades/.appeals/submission/{}.json",
        grade_file["key"].as_str().unwrap_or_default()
    );
    require_text("the evidence", &image.read(&evidence)?, &format!("\"seed\": {SEED}"))?;

    // `make grade` fails here, but the student must still get the reason.
    image.write_submission("autograder/submission/my-raft copy", MAJORITY_CONDITION)?;
    require_text("results.json", &grade(&image)?.to_string(), "it has two versions of raft")?;

    set_mode(&image.path.join("autograder/source"), 0o755)?;
    let said = output(&mut script(&image, "run_autograder")?)?.stderr;
    require_text("the refusal", &String::from_utf8_lossy(&said), "that user can enter")?;
    if image.path.join("autograder/results/results.json").exists() {
        return Err(Error::found("a fault of the setup has left a result"));
    }
    remove(&image.path)
}

fn set_up(image: &GradingFolder) -> Result<()> {
    let top = image.path.display().to_string();
    let source = image.path.join("autograder/source");
    for name in ["setup.sh", "run_autograder"] {
        let text = read_text(&root().join("staff/gradescope").join(name))?;
        let text = text.replace("/autograder/", &format!("{top}/autograder/"));
        let text = text.replace("/opt/", &format!("{top}/opt/")).replace("parts=2\n", "parts=2A\n");
        write_script(&source.join(name), &text)?;
    }
    write_file(&source.join("seeds.toml"), format!("2A = {SEED}\n"))?;
    write_file(&source.join("raftlab/Cargo.toml"), "")?;
    run_and_echo(
        Command::new("sh").args(["-c", COPY_CLONE]).arg(source.join("raftlab")).current_dir(root()),
    )?;
    write_script(&image.path.join("mocks/apt-get"), "#!/bin/sh\n")?;
    write_script(&image.path.join("mocks/curl"), INSTALLER)?;
    let said = run_and_echo(&mut script(image, "setup.sh")?)?;
    require_text("the output of setup.sh", &said, "reference  100 of 100")
}

fn grade(image: &GradingFolder) -> Result<Value> {
    run_and_echo(&mut script(image, "run_autograder")?)?;
    let file = "autograder/results/results.json";
    serde_json::from_str(&image.read(file)?).map_err(about(file.as_ref()))
}

fn script(image: &GradingFolder, name: &str) -> Result<Command> {
    let rust = answer(Command::new("rustc").args(["--print", "sysroot"])).unwrap_or_default();
    let mut script = Command::new(image.path.join("autograder/source").join(name));
    script.env_clear().current_dir(&image.path);
    script.env("OUR_RUST", rust.trim()).env("OUR_CARGO", cargo_home());
    image.put_mocks_on_path(&mut script)?;
    Ok(script)
}
