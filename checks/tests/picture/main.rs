//! The picture of a failure in a real browser: what it shows when it opens, and what a reader can
//! do with it. Screenshots are kept in `target/pictures`.

#![forbid(unsafe_code)]

mod browser;
mod contrast;
mod diagnosis;
mod guide;
mod history;
mod lesson;
mod moving;
mod ring;
mod sample;
mod service;
mod sharded;
mod stepping;
mod unusual;

use browser::{Browser, LAPTOP, PHONE, Screen};
use sample::{long, two_votes};
use std::fs;
use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::Mutex;
use std::time::Instant;
use trace::file::Trace;
use viewer::{PAGE_BYTES, Picture};

/// Returns the folder for screenshots and pages.
fn pictures() -> PathBuf {
    let folder = course::root().join("target/pictures");
    fs::create_dir_all(&folder).expect("cannot write to target/");
    fs::canonicalize(folder).expect("the directory was just created")
}

fn written(name: &str, picture: &Picture) -> PathBuf {
    let page = pictures().join(format!("{name}.html"));
    fs::write(&page, picture.html()).expect("cannot write to target/");
    page
}

/// Returns a browser that shows a picture, or `None` if there is no browser.
fn shown(name: &str, picture: &Picture, screen: Screen) -> Option<Browser> {
    let page = written(name, picture);
    let mut browser = Browser::start(name)?;
    browser.open(&page, screen);
    Some(browser)
}

/// Plays a scenario or a test with the reference. Returns its events, and its page.
fn played(name: &str, test: &str) -> Option<(Trace, Browser)> {
    let mut browser = Browser::start(name)?;
    // A replay replaces the folder of an earlier run.
    static RUNNER: Mutex<()> = Mutex::new(());
    let _alone = RUNNER.lock();
    lab(&["replay", test, "--seed=0"]);
    let page = lab(&["picture", test, "--seed=0"]);
    browser.open(&page, LAPTOP);
    let trace = trace::file::read(&page.with_file_name(trace::file::NAME));
    Some((trace.expect("the run has events"), browser))
}

/// Runs a command of the runner, and returns the path that it prints.
fn lab(arguments: &[&str]) -> PathBuf {
    let mut lab = course::cargo();
    course::Make::clear(lab.arg("lab").args(arguments));
    let output = lab.current_dir(course::root()).output().expect("Cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    course::root().join(String::from_utf8_lossy(&output.stdout).trim())
}

/// Draws a stored run with the runner, and returns the path of the page.
fn drawn(name: &str, run: &str) -> PathBuf {
    let folder = pictures().join(name);
    fs::create_dir_all(&folder).expect("cannot write to target/");
    let stored = course::root().join("checks/tests/picture").join(run);
    for file in fs::read_dir(stored).expect("the run is stored").flatten() {
        fs::copy(file.path(), folder.join(file.file_name())).expect("cannot write to target/");
    }
    lab(&["picture", &folder.to_string_lossy()])
}

fn of(trace: Trace) -> Picture {
    Picture { trace: Some(trace), ..Picture::default() }
}

/// Saves a screenshot, and asserts that the page had no problem and that its text is readable.
#[track_caller]
fn done(name: &str, mut browser: Browser) {
    browser.screenshot("html", &pictures().join(format!("{name}.png")));
    assert_eq!(browser.problems, [] as [String; 0]);
    if browser.number("innerWidth") > f64::from(PHONE.width) {
        assert_eq!(browser.value(include_str!("legible.js")), serde_json::json!([]));
    }
    contrast::check(&mut browser);
}

#[test]
fn opens_at_the_failure_with_what_led_to_it() {
    let Some(mut browser) = shown("failure", &of(two_votes(true)), LAPTOP) else { return };
    let title = browser.text("document.querySelector('h1').textContent");
    assert_eq!(title, "one vote a term: S1 voted for S2 and for S0 in term 2");
    assert_eq!(browser.text("page.view.subject.kind(page.view.chart.cursor)"), "x");
    let is_in_view = "(() => { const y = page.view.chart.middle(page.view.chart.cursor);
        return y > 0 && y < page.view.chart.height; })()";
    assert_eq!(browser.value(is_in_view), true);
    let heads = browser.text(
        "[...document.querySelectorAll('.heads button:not([hidden])')]
            .map((it) => it.textContent).join()",
    );
    assert_eq!(heads, "Test,S0,S1,S2");
    // A request and a reply for each of four calls.
    assert_eq!(browser.number("page.view.subject.arrows.length"), 8.0);
    let lit = browser.text(
        "[...page.view.chart.past.keys()].map((row) => page.view.subject.text(row)).join('|')",
    );
    assert!(lit.contains("S1 → S0 vote granted, t2"), "{lit}");
    assert!(lit.contains("S1 → S2 vote granted, t2"), "the first vote, too: {lit}");
    assert!(!lit.contains("AppendEntries"), "{lit}");
    diagnosis::assert_calm(&mut browser);
    done("failure", browser);
}

#[test]
fn arrow_keys_step_and_the_table_shows_what_changed() {
    let Some(mut browser) = shown("stepping", &of(two_votes(true)), LAPTOP) else { return };
    let vote = "document.querySelectorAll('.state tbody tr:not(.books)')[1].cells[2].textContent";
    assert_eq!(browser.text(vote), "S0");
    let lines = "document.querySelector('#event .text').textContent";
    browser.press("ArrowUp");
    assert_eq!(browser.text(lines), "S1 → S0 receives: vote granted, t2");
    browser.press("ArrowUp");
    assert_eq!(browser.text(lines), "S1 → S0 vote granted, t2");
    assert_eq!(browser.text("document.querySelector('.state .changed').textContent"), "S0");
    browser.press("ArrowUp");
    assert_eq!(browser.text(vote), "S2", "before that, S1 had voted for S2");
    browser.press("p");
    assert_eq!(browser.value("page.view.subject.isStop(page.view.chart.cursor)"), true);
    browser.press("x");
    assert_eq!(browser.text("page.view.subject.kind(page.view.chart.cursor)"), "x");
    done("stepping", browser);
}

#[test]
fn filters_hide_kinds_servers_and_times_and_a_click_chooses() {
    let Some(mut browser) = shown("filters", &of(two_votes(true)), LAPTOP) else { return };
    browser.press("Escape");
    let count = "page.view.chart.shown.reduce((sum, it) => sum + it, 0)";
    let all = browser.number(count);
    browser.click_on("#more");
    browser.click_on("[data-kinds=v]");
    assert_eq!(browser.number(count), all - 12.0, "three calls with four events each");
    browser.click_on("[data-kinds=v]");
    browser.click_on("[data-lane='4']");
    assert!(browser.number(count) < all);
    browser.click_on("[data-lane='4']");
    assert_eq!(browser.number(count), all);
    browser.value("page.byId('from').value = '0.4', page.byId('from').onchange()");
    assert!(browser.number(count) < all);
    browser.press("Escape");
    // A click on the text of an event highlights what led to the event.
    let place = browser.value(
        "(() => { const { chart } = page.view; const box = chart.canvas.getBoundingClientRect();
        const row = chart.worded.find(({ row }) => page.view.subject.text(row).includes('S2 → S1'));
        return [box.x + chart.textX + 20, box.y + row.y]; })()",
    );
    browser.click(place[0].as_f64().expect("a place"), place[1].as_f64().expect("a place"));
    assert!(browser.number("page.view.chart.past?.size ?? 0") > 0.0);
    done("filters", browser);
}

#[test]
fn search_and_help_are_a_key_away() {
    let Some(mut browser) = shown("search", &of(two_votes(true)), LAPTOP) else { return };
    browser.press("/");
    for letter in "leader".chars() {
        browser.press(&letter.to_string());
    }
    assert_eq!(browser.text("page.byId('found').textContent"), "1 found");
    browser.press("Enter");
    let at = browser.text("page.view.subject.text(page.view.chart.cursor)");
    assert_eq!(at, "one leader: S0, in term 1");
    browser.press("Escape");
    browser.press("?");
    assert_eq!(browser.value("page.byId('help').open"), true);
    done("search", browser);
}

#[test]
fn fits_a_phone_and_a_dark_room() {
    let dark = Screen { is_dark: true, ..PHONE };
    let Some(mut browser) = shown("phone", &of(two_votes(true)), dark) else { return };
    assert_eq!(browser.value("document.documentElement.scrollWidth <= innerWidth"), true);
    assert_eq!(browser.value("page.byId('state').scrollWidth <= innerWidth"), true);
    done("phone", browser);
}

#[test]
fn a_run_that_passed_lies_beside_it_from_where_they_part() {
    let picture = Picture { passing: Some(two_votes(false)), ..of(two_votes(true)) };
    let Some(mut browser) = shown("beside", &picture, LAPTOP) else { return };
    browser.click_on("#views button:nth-child(2)");
    let texts = browser.text(
        "page.shown.views.map(({ subject, chart }) => subject.text(chart.partsAt)).join('|')",
    );
    assert_eq!(texts, "S1 → S0 vote granted, t2|S1 → S0 vote refused, t2");
    let tops = "page.shown.views.map(({ chart }) => Math.round(chart.top(chart.partsAt)))";
    let tops = browser.value(tops);
    assert_eq!(tops[0], tops[1]);
    browser.press("ArrowUp");
    done("beside", browser);
}

/// This is a benchmark. It prints times, and asserts only that the page is drawn and is no larger
/// than promised.
#[test]
fn a_hundred_thousand_events() {
    let began = Instant::now();
    let picture = of(long(130_000));
    let html = picture.html();
    let drawn = began.elapsed();
    assert!(html.len() <= PAGE_BYTES, "{} bytes", html.len());
    let Some(mut browser) = shown("large", &picture, LAPTOP) else { return };
    let rows = browser.number("page.view.subject.count");
    assert!(rows > 90_000.0, "{rows} rows");
    let opened = browser.number("performance.getEntriesByName('drawn')[0].startTime");
    browser.press("Escape");
    let frames = |browser: &mut Browser, act: &str| {
        browser.number(&format!(
            "new Promise((done) => {{ const began = performance.now(); let count = 0;
            const frame = () => {{ {act}; count += 1;
                if (count < 60) requestAnimationFrame(frame);
                else done(60000 / (performance.now() - began)); }};
            requestAnimationFrame(frame); }})"
        ))
    };
    let pans = frames(&mut browser, "page.view.chart.scrollBy(-50)");
    let zooms = frames(&mut browser, "page.view.chart.zoomBy(count < 30 ? 0.8 : 1.25)");
    browser.allow_motion();
    let [median, slow, slowest] = [0.5, 0.99, 1.0].map(|share| {
        browser.number(&format!(
            "(window.costs ??= (async () => {{ const costs = []; const {{ player, view }} = page;
                while (costs.length < 200) {{
                    await new Promise(requestAnimationFrame);
                    const began = performance.now();
                    player.seek(player.film.length / 2 + costs.length);
                    view.chart.paint();
                    costs.push(performance.now() - began); }}
                return costs.sort((one, other) => one - other); }})()
            ).then((costs) => costs[{share} * 200 - 1])"
        ))
    });
    let _ = writeln!(
        io::stderr(),
        "picture of {rows} events: {} bytes, written in {drawn:.1?}, opens in {opened:.0} ms, pans \
         at {pans:.0} and zooms at {zooms:.0} frames a second; a frame of the film takes \
         {median:.1} ms (99 %: {slow:.1}, slowest: {slowest:.1})",
        html.len()
    );
    browser.value("page.view.chart.zoomBy(0)");
    browser.frame();
    done("large", browser);
}
