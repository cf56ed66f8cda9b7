//! Lists the replies that deny the previous entry of their request.
//! Prints: {135}

fn main() {
    let path = std::env::args().nth(1).unwrap();
    println!("{:?}", trace::file::read_annotated(path.as_ref()).unwrap().denials);
}
