//! Puts JSON records that were printed on several lines, as `jq` does, back on one.

/// A longer object is no log record, and is passed on as far as it was read.
pub(super) const MAX_RECORD_BYTES: usize = 1024 * 1024;

/// Collects the objects whose braces have one indentation.
pub(super) struct Assembler {
    indentation: usize,
    open: Option<Assembled>,
}

pub(super) struct Assembled {
    /// The line in which the record starts.
    pub number: u32,
    pub text: String,
}

pub(super) enum Step {
    /// The line belongs to a record that is not complete yet, or to the array around the records.
    Taken,
    Complete(Assembled),
    /// The line is not JSON.
    Other,
}

impl Assembler {
    pub fn new(indentation: usize) -> Self {
        Self { indentation, open: None }
    }

    /// Ends the open record if `line` cannot be a part of it. Call it before [`Self::read`].
    pub(crate) fn take_unclosed(&mut self, line: &str) -> Option<Assembled> {
        let text = line.trim();
        // A pasted record may have lost its indentation.
        let may_be_inside = measure_indentation(line) > self.indentation
            || text.is_empty()
            || text.starts_with(['"', '}', ']']);
        if may_be_inside { None } else { self.open.take() }
    }

    pub fn read(&mut self, number: u32, line: &str) -> Step {
        let text = line.trim();
        let is_aligned = measure_indentation(line) == self.indentation;
        let Some(mut record) = self.open.take() else {
            if is_aligned && text == "{" {
                self.open = Some(Assembled { number, text: text.to_owned() });
            } else if !matches!(text, "[" | "]" | "]," | "{" | "}") {
                return Step::Other;
            }
            return Step::Taken;
        };
        let is_last = is_aligned && text.starts_with('}');
        record.text.push_str(if is_last { "}" } else { text });
        if is_last || record.text.len() > MAX_RECORD_BYTES {
            return Step::Complete(record);
        }
        self.open = Some(record);
        Step::Taken
    }

    /// The record in which the file was cut off.
    pub fn finish(self) -> Option<Assembled> {
        self.open
    }
}

pub(super) fn measure_indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}
