//! A recording, and the meaning of its registers' values, which may be strings.

use super::{AnyHistory, FailedCas, Format, Malformed, NotRepresentable, Recording, Written};
use crate::limits::Limits;
use crate::register::ValueSemantics;
use crate::verdict::{Checked, Violation};

/// The content of a file: a recording whose registers may contain strings and an initial value.
pub struct File {
    pub(super) recording: Recording,
    pub(super) values: ValueSemantics,
}

impl File {
    /// Reads a file in any of the formats.
    #[inline]
    pub fn read(bytes: &[u8], cas: FailedCas) -> Result<File, Malformed> {
        super::read_file(bytes, cas)
    }

    /// Returns the recording. In its operations, integers represent strings.
    #[inline]
    pub fn recording(&self) -> &Recording {
        &self.recording
    }

    /// Checks whether the history is linearizable.
    #[inline]
    pub fn check(&self, limits: &Limits<'_>) -> Checked {
        self.recording.history.check_with(&self.values, limits)
    }

    /// Writes the history in the given format. The text has the same verdict as the history.
    ///
    /// # Errors
    /// If the format cannot represent the history. No format can represent an initial value.
    #[inline]
    pub fn write(&self, format: Format) -> Result<String, NotRepresentable> {
        if let Some(initial) = self.initial() {
            return Err(NotRepresentable(format!(
                "no format can represent the initial value {initial}: write the history before \
                 you set it"
            )));
        }
        self.recording.history.write_with(&self.values, format)
    }

    /// Returns possible explanations of a violation other than a bug in the service, one sentence
    /// each. Either failed writes took effect after all, or the registers had an initial value.
    #[inline]
    pub fn remarks(&self, violation: &Violation) -> Vec<String> {
        self.recording.remarks_with(&self.values, violation)
    }

    /// Returns the history and its verdict as JSON for the viewer.
    #[inline]
    pub fn view(&self, checked: &Checked) -> String {
        crate::view::view_with(&self.recording, &self.values, checked)
    }

    /// Returns the number of reads that returned without reporting a value. These are not checked.
    #[inline]
    pub fn silent_reads(&self) -> usize {
        let AnyHistory::Register(history) = &self.recording.history else { return 0 };
        history.operations.iter().filter(|timed| self.values.is_read_without_value(timed)).count()
    }

    /// Returns the number of operations that have not returned.
    #[inline]
    pub fn pending(&self) -> usize {
        match &self.recording.history {
            AnyHistory::KeyValue(history) => {
                let mut pending = 0;
                history.for_each(|operation| pending += usize::from(operation.returned.is_none()));
                pending
            }
            AnyHistory::Register(history) => {
                history.operations.iter().filter(|timed| timed.returned.is_none()).count()
            }
        }
    }

    /// Whether any operation returned with a known result. Otherwise a check proves nothing.
    #[inline]
    pub fn has_answers(&self) -> bool {
        match &self.recording.history {
            AnyHistory::KeyValue(history) => history.has_answers(),
            AnyHistory::Register(history) => {
                let mut returned = history.operations.iter().filter(|it| it.returned.is_some());
                returned.any(|timed| !self.values.is_read_without_value(timed))
            }
        }
    }

    /// Makes a read of `nil` mean that it did not report its value, as in Knossos. By default, it
    /// found the register empty.
    #[inline]
    pub fn treat_nil_as_unknown(&mut self) {
        self.values.none_is_unknown = true;
    }

    /// Sets the initial value of every register: an integer or a string. A number in quotes is a
    /// string. A number without quotes is a string only if the history contains this string.
    ///
    /// # Errors
    /// If the history belongs to a key/value service, whose keys are empty at first.
    #[inline]
    pub fn begin_with(&mut self, value: &str) -> Result<(), NotRepresentable> {
        let AnyHistory::Register(_) = self.recording.history else {
            let problem = "only registers can have an initial value; this is a key/value history, \
                           where every key starts out empty";
            return Err(NotRepresentable(problem.to_owned()));
        };
        let texts = &mut self.values.texts;
        let quoted = value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        self.values.initial = Some(match (quoted, texts.lookup(value), value.parse()) {
            (Some(text), ..) => texts.intern(text),
            (None, Some(known), _) => known,
            (None, None, Ok(number)) => texts.encode_integer(number),
            (None, None, Err(_)) => texts.intern(value),
        });
        Ok(())
    }

    /// Returns the initial value of every register as reports show it, or `None` if registers begin
    /// empty.
    #[inline]
    pub fn initial(&self) -> Option<String> {
        self.values.initial.map(|_| self.values.texts.format_value(self.values.initial))
    }

    /// Returns the recording. Fails if it contains strings, which a recording alone cannot
    /// represent.
    #[inline]
    pub(super) fn into_recording(mut self) -> Result<Recording, Malformed> {
        if let Some(line) = self.values.texts.first_string_line {
            let problem = "this register holds a string: read the file with format::File::read";
            return Err(Malformed::at(line, problem));
        }
        if let AnyHistory::Register(history) = &mut self.recording.history {
            let numbers =
                history.operations.iter_mut().flat_map(|timed| timed.operation.values_mut());
            let failed = self.recording.failed.iter_mut().filter_map(|it| match &mut it.written {
                Written::Number(number) => Some(number),
                Written::Text(_) => None,
            });
            numbers
                .chain(failed)
                .for_each(|number| *number = self.values.texts.decode_integer(*number));
        }
        Ok(self.recording)
    }
}
