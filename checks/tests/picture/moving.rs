//! Makes the README's moving picture from a real run, along with the guide's pictures.
//!
//! The browser encodes each frame. This file only puts the frames into the container of an animated
//! WebP (RFC 9649, section 2.7).

use super::played;
use std::{env, fs};

const MAX_BYTES: usize = 1_000_000;
const QUALITY: u8 = 60;
const FRAME_MILLISECONDS: u32 = 80;

/// The film begins in this action, when a majority has the entry that is going to be replaced.
const FIRST_ACTION: usize = 11;

/// A reader needs this long for the first frame, and again for the last.
const STILL_MILLISECONDS: u32 = 2400;
const MOVING_FRAMES: u32 = 66;

/// A frame can begin only at even coordinates. The ring stays in its place while the table changes.
const STYLE: &str = "#stage { position: fixed; inset: 0; width: 520px; height: 500px; z-index: 9;
    padding: 8px; background: var(--panel); } #panel #caption { height: 48px; }
    #ring { position: absolute; left: 40px; top: 260px; margin: 0; }";

fn chunk(name: &[u8; 4], contents: &[u8]) -> Vec<u8> {
    let padding = vec![0; contents.len() % 2];
    [name, &(contents.len() as u32).to_le_bytes(), contents, &padding].concat()
}

fn three_bytes_each(numbers: &[u32]) -> Vec<u8> {
    numbers.iter().flat_map(|number| number.to_le_bytes().into_iter().take(3)).collect()
}

/// Returns the chunk with the pixels of a still picture.
fn pixels(webp: &[u8]) -> &[u8] {
    let mut rest = &webp[12..];
    loop {
        let length = u32::from_le_bytes(rest[4..8].try_into().expect("four bytes")) as usize;
        let (chunk, after) = rest.split_at(8 + length + length % 2);
        if chunk.starts_with(b"VP8 ") {
            return chunk;
        }
        rest = after;
    }
}

#[test]
fn figure_8_for_the_guide() {
    let file = course::root().join("docs/pictures/figure-8.webp");
    if env::var_os("GUIDE").is_some() {
        fs::write(&file, film()).expect("cannot write to docs/");
    }
    let bytes = fs::read(file).expect("the README's picture exists").len();
    assert!(bytes < MAX_BYTES, "{bytes} bytes");
}

fn film() -> Vec<u8> {
    let (_, mut browser) = played("moving", "paper-figure-8").expect("a browser is installed");
    browser.allow_motion();
    browser.value(&format!("document.head.append(element('style', '', {STYLE:?}))"));
    // The action ends just before the next one begins.
    let scenes = "page.view.subject.data.film.scenes";
    let start_of = |scene: &str| format!("page.player.film.positions[{scenes}.at({scene})[0]]");
    let start = browser.number(&start_of(&FIRST_ACTION.to_string())) - 0.01;
    let end = browser.number(&start_of("-1")) - 0.01;
    let step = (end - start) / f64::from(MOVING_FRAMES + 1);
    let mut chunks = b"WEBP".to_vec();
    let mut words = String::new();
    for frame in 0..=MOVING_FRAMES + 1 {
        browser.value(&format!("page.player.seek({})", start + f64::from(frame) * step));
        // Most frames change only the ring.
        let now = browser.text("page.byId('caption').innerHTML + page.byId('state').innerHTML");
        let selector = if now == words { "#ring" } else { "#stage" };
        words = now;
        let place = format!("document.querySelector('{selector}').getBoundingClientRect()");
        let sides = ["x", "y", "width", "height"];
        let [x, y, width, height] = sides.map(|it| browser.number(&format!("{place}.{it}")) as u32);
        if frame == 0 {
            let is_animated = vec![2, 0, 0, 0];
            let size = three_bytes_each(&[width - 1, height - 1]);
            chunks.extend(chunk(b"VP8X", &[is_animated, size].concat()));
            // The picture has no background of its own, and repeats forever.
            chunks.extend(chunk(b"ANIM", &[0; 6]));
        }
        let moves = (1..=MOVING_FRAMES).contains(&frame);
        let milliseconds = if moves { FRAME_MILLISECONDS } else { STILL_MILLISECONDS };
        let head = three_bytes_each(&[x / 2, y / 2, width - 1, height - 1, milliseconds]);
        let still = browser.capture(selector, "webp", QUALITY);
        let flags = [0];
        chunks.extend(chunk(b"ANMF", &[&head, &flags[..], pixels(&still)].concat()));
    }
    chunk(b"RIFF", &chunks)
}
