//! Splits a source file into functions and statements. It reads tokens, not Rust's grammar, so that
//! students need not compile a full parser. A statement ends at `;`, at a brace, or at a comma
//! directly inside braces. The arms of a `match` and the fields of a literal are statements too.

use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};
use sources::Head;

/// Deeper groups are skipped, so that no source can exhaust the stack.
const MAX_DEPTH: usize = 48;

/// The macros whose arguments decide nothing.
const OUTPUT_MACROS: [&str; 13] = [
    "trace",
    "debug",
    "info",
    "warn",
    "error",
    "println",
    "eprintln",
    "dbg",
    "panic",
    "assert",
    "assert_eq",
    "debug_assert",
    "debug_assert_eq",
];

#[derive(Debug)]
pub(super) struct Function {
    pub(super) file: String,
    pub(super) name: String,
    /// The type that the block around it implements, or nothing.
    pub(super) owner: String,
    /// The tokens between its name and its body.
    pub(super) signature: Vec<String>,
    pub(super) statements: Vec<Statement>,
}

#[derive(Debug, Default)]
pub(super) struct Statement {
    pub(super) line: u32,
    pub(super) last_line: u32,
    /// Its lines, trimmed and joined.
    pub(super) text: String,
    /// Names, operators such as `==`, and brackets. Literals are `0`, except for numbers.
    pub(super) tokens: Vec<String>,
    /// The statement whose braces it is in.
    pub(super) parent: Option<usize>,
}

/// Returns the functions of a file that are not tests. A file that is not Rust has none.
pub(super) fn functions(file: &str, text: &str) -> Vec<Function> {
    let text = text.trim_start_matches('\u{feff}');
    let mut parser = Parser { file, lines: text.lines().collect(), functions: Vec::new() };
    if let Ok(stream) = text.parse() {
        parser.items(stream, "", 0);
    }
    parser.functions
}

struct Parser<'p> {
    file: &'p str,
    lines: Vec<&'p str>,
    functions: Vec<Function>,
}

impl Parser<'_> {
    fn items(&mut self, stream: TokenStream, owner: &str, depth: usize) {
        let mut before_body = Vec::new();
        for token in stream {
            let body = match &token {
                TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => group.stream(),
                TokenTree::Punct(mark) if mark.as_char() == ';' => TokenStream::new(),
                _ => {
                    before_body.push(token);
                    continue;
                }
            };
            let head = Head::of(&before_body);
            let mut splitter = Splitter::default();
            before_body.drain(..).for_each(|token| splitter.add(token, None, 1, depth));
            // A parameter may be a pattern with braces, at which the splitter ends a statement.
            splitter.end(None);
            let words = Vec::from_iter(splitter.statements.into_iter().flat_map(|it| it.tokens));
            if body.is_empty() || depth > MAX_DEPTH || is_for_tests(&words) {
                continue;
            }
            match head.kind {
                "fn" => {
                    let signature = words.iter().skip_while(|word| *word != "fn").skip(2);
                    self.function(&head.name, owner, signature.cloned().collect(), body);
                }
                "impl" => self.items(body, &head.name, depth + 1),
                "struct" | "enum" => {}
                _ => self.items(body, "", depth + 1),
            }
        }
    }

    fn function(&mut self, name: &str, owner: &str, signature: Vec<String>, body: TokenStream) {
        let mut splitter = Splitter::default();
        splitter.block(body, None, 0);
        let mut statements = splitter.statements;
        for statement in &mut statements {
            let lines = statement.line as usize - 1..statement.last_line as usize;
            let lines = self.lines.get(lines).unwrap_or_default().iter().map(|line| line.trim());
            statement.text =
                lines.filter(|line| !line.starts_with("//")).collect::<Vec<_>>().join(" ");
        }
        self.functions.push(Function {
            file: self.file.to_owned(),
            name: name.to_owned(),
            owner: owner.to_owned(),
            signature,
            statements,
        });
    }
}

fn is_for_tests(head: &[String]) -> bool {
    head.windows(3).any(|words| words == ["(", "test", ")"] || words == ["[", "test", "]"])
}

#[derive(Default)]
struct Splitter {
    statements: Vec<Statement>,
    open: Statement,
    /// Whether the last token is a mark that the next one continues, like the first of `==`.
    is_joint: bool,
}

impl Splitter {
    fn block(&mut self, stream: TokenStream, parent: Option<usize>, depth: usize) {
        stream.into_iter().for_each(|token| self.add(token, parent, 0, depth));
        self.end(parent);
    }

    /// Adds a token that is inside this many parentheses, counted from the last brace.
    fn add(&mut self, token: TokenTree, parent: Option<usize>, parentheses: usize, depth: usize) {
        let line = token.span().start().line as u32;
        let was_joint = std::mem::take(&mut self.is_joint);
        match token {
            TokenTree::Group(_) if depth > MAX_DEPTH => {}
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
                if self.open.tokens.is_empty() {
                    self.push("{", line);
                }
                self.end(parent);
                self.block(group.stream(), Some(self.statements.len() - 1), depth + 1);
            }
            TokenTree::Group(_) if self.ends_with_output_macro() => {}
            TokenTree::Group(group) => {
                let is_index = group.delimiter() == Delimiter::Bracket;
                self.push(if is_index { "[" } else { "(" }, line);
                for token in group.stream() {
                    self.add(token, parent, parentheses + 1, depth + 1);
                }
                self.is_joint = false;
                if !self.open.tokens.is_empty() {
                    self.push(if is_index { "]" } else { ")" }, group.span().end().line as u32);
                }
            }
            TokenTree::Punct(mark) => {
                let (mark, is_joint) = (mark.as_char(), mark.spacing() == Spacing::Joint);
                self.add_mark(mark, was_joint, line, parent, parentheses);
                self.is_joint = is_joint;
            }
            TokenTree::Ident(name) => self.push(&name.to_string(), line),
            TokenTree::Literal(_) => self.push("0", line),
        }
    }

    fn add_mark(
        &mut self,
        mark: char,
        is_joined: bool,
        line: u32,
        parent: Option<usize>,
        parentheses: usize,
    ) {
        const OPERATORS: &str = "== != <= >= += -= && || => -> :: ..";
        let in_parameters = self.open.tokens.iter().filter(|token| *token == "|").count() % 2 == 1;
        let is_operator = |last: &&mut String| {
            OPERATORS.split(' ').any(|known| *known == format!("{last}{mark}"))
        };
        if parentheses == 0 && (mark == ';' || mark == ',' && !in_parameters) {
            self.end(parent);
        } else if let Some(last) =
            self.open.tokens.last_mut().filter(|_| is_joined).filter(is_operator)
        {
            last.push(mark);
        } else {
            self.push(&mark.to_string(), line);
        }
    }

    fn ends_with_output_macro(&self) -> bool {
        let [.., name, mark] = &self.open.tokens[..] else { return false };
        mark == "!" && OUTPUT_MACROS.contains(&name.as_str())
    }

    fn push(&mut self, token: &str, line: u32) {
        if self.open.tokens.is_empty() {
            self.open.line = line;
        }
        self.open.last_line = line;
        self.open.tokens.push(token.to_owned());
    }

    fn end(&mut self, parent: Option<usize>) {
        if !self.open.tokens.is_empty() {
            self.statements.push(Statement { parent, ..std::mem::take(&mut self.open) });
        }
    }
}

impl Function {
    /// Whether it has a parameter besides `self`.
    pub(super) fn needs_arguments(&self) -> bool {
        let tokens = self.signature.windows(2).skip_while(|pair| pair[0] != "(");
        tokens.take_while(|pair| pair[0] != ")").any(|pair| pair[1] == ":" && pair[0] != "self")
    }
}

pub(super) fn is_name(token: &str) -> bool {
    token.starts_with(|first: char| first.is_alphabetic() || first == '_')
}

impl Statement {
    pub(super) fn has(&self, token: &str) -> bool {
        self.tokens.iter().any(|own| own == token)
    }

    pub(super) fn has_any(&self, tokens: &[&str]) -> bool {
        self.tokens.iter().any(|own| tokens.contains(&own.as_str()))
    }

    /// Returns the token at a position, or nothing.
    pub(super) fn token(&self, position: usize) -> &str {
        self.tokens.get(position).map_or("", String::as_str)
    }

    /// Returns the token before a position, or nothing.
    pub(super) fn before(&self, position: usize) -> &str {
        position.checked_sub(1).map_or("", |before| self.token(before))
    }

    /// Returns the fields that it names, such as `term` in `self.term`.
    pub(super) fn fields(&self) -> impl Iterator<Item = &str> {
        let is_field = |position: &usize| {
            self.before(*position) == "."
                && self.token(position + 1) != "("
                && is_name(self.token(*position))
        };
        (0..self.tokens.len()).filter(is_field).map(|position| self.token(position))
    }

    /// Returns the local variables that it reads or changes, and some other names.
    pub(super) fn locals(&self) -> impl Iterator<Item = &str> {
        // A statement that only calls a method says nothing about the method's owner.
        let first = usize::from(self.token(1) == "." && self.token(3) == "(");
        let is_local = |position: &usize| {
            ![".", "::"].contains(&self.before(*position))
                && !["(", "::", "!", ":"].contains(&self.token(position + 1))
                && self.token(*position).starts_with(char::is_lowercase)
        };
        (first..self.tokens.len()).filter(is_local).map(|position| self.token(position))
    }

    /// Whether it gives a local variable a value: with `let` or `for`, or by changing it.
    pub(super) fn binds(&self, name: &str) -> bool {
        let start = self.tokens.iter().position(|token| token == "let" || token == "for");
        let Some(start) = start else {
            let changes = ["=", "+=", "-="].contains(&self.token(1))
                || self.token(1) == "."
                    && super::writers::CHANGING_METHODS.contains(&self.token(2));
            return self.token(0) == name && changes;
        };
        let mut pattern = self.tokens[start + 1..]
            .iter()
            .take_while(|token| !["=", "in"].contains(&token.as_str()));
        !["mut", "self"].contains(&name) && pattern.any(|token| token == name)
    }

    /// Whether it has a closure with this parameter.
    pub(super) fn has_parameter(&self, name: &str) -> bool {
        let lists = self.tokens.split(|token| token == "|").skip(1).step_by(2);
        lists.flatten().any(|token| token == name)
    }

    /// Whether it chooses between two ways.
    pub(super) fn is_condition(&self) -> bool {
        self.has_any(&["if", "while", "match", "=>"]) || self.has("else") && self.has("let")
    }

    /// Whether it compares or computes, which goes wrong more often than a copy does.
    pub(super) fn has_logic(&self) -> bool {
        self.has_any(&["==", "!=", "<=", ">=", "&&", "+", "-", "/", "min", "max", "filter"])
            || self.has_any(&["<", ">"]) && !self.has("::")
            || self.has("||") && !self.has("move")
    }
}
