//! Gives the explorer the entries of a file, and bounds the memory of those that it keeps.

use evidence::logs::stack_trace::fold_library_frames;
use file_readers::input::Input;
use file_readers::input::text::{before, truncate};
use file_readers::logs::patterns::PatternFields;
use file_readers::logs::record::{Entry, EntryReader, Layout};
use service_types::explore::LogLine;
use std::io;

/// What is kept of an entry's message, and again of its fields.
const MAX_KEPT_BYTES: usize = 4 * 1024;

/// Like `visit_entries`, for a visitor that reads the fields: all of them, unless `only` is given.
/// Returns the warnings.
pub(super) fn read_entries(
    mut input: Input<'_>,
    only: Option<PatternFields>,
    is_done: &dyn Fn(u32) -> bool,
    visit: &mut dyn FnMut(Entry),
) -> io::Result<Vec<String>> {
    let layout = Layout::decide(&mut input)?;
    EntryReader::new(layout, visit).expect_reads(only).read_input(&mut input, is_done)?;
    let (report, mut warnings) = input.finish();
    if report.is_binary() {
        warnings.push("The file is not text.".to_owned());
    }
    Ok(warnings)
}

/// Bounds the memory of an entry that is kept.
pub(super) fn shrink(mut line: LogLine) -> LogLine {
    let cut = |text: &mut String, max_bytes: usize| {
        if text.len() > max_bytes {
            *text = shorten(text, max_bytes);
        }
        // A long array has been truncated in place.
        text.shrink_to_fit();
    };
    for text in [&mut line.message, &mut line.level, &mut line.service] {
        cut(text, MAX_KEPT_BYTES);
    }
    let mut bytes = 0;
    line.fields.retain_mut(|(name, value)| {
        cut(value, MAX_KEPT_BYTES / 2);
        let fits = bytes < MAX_KEPT_BYTES;
        bytes += name.len() + value.len();
        fits
    });
    line.fields.shrink_to_fit();
    line
}

/// Cuts off the end of a text. But a stack trace often ends with its root cause, and would then show
/// a wrapper in its place. So it first loses the frames of libraries, and then the lines between its
/// first line and that cause.
fn shorten(text: &str, max_bytes: usize) -> String {
    let sections = if text.contains('\n') { fold_library_frames(text) } else { Vec::new() };
    let mut kept = String::new();
    for section in &sections {
        if section.is_root_cause && kept.len() > max_bytes / 2 {
            kept =
                format!("{}\n\t... lines omitted\n", truncate(before(&kept, "\n"), max_bytes / 4));
        }
        if section.library_frames > 0 {
            kept.extend([
                "\t... ",
                &section.library_frames.to_string(),
                " library frames omitted\n",
            ]);
        } else {
            kept.push_str(section.text);
        }
    }
    let text = if sections.is_empty() { text } else { &kept };
    if text.len() > max_bytes {
        [truncate(text, max_bytes), "…"].concat()
    } else {
        text.to_owned()
    }
}

/// About the memory that an entry takes, in bytes.
pub(super) fn weigh(line: &LogLine) -> usize {
    let fields = line.fields.iter().flat_map(|(name, value)| [name, value]);
    let texts = fields.chain([&line.message, &line.level, &line.service]);
    size_of::<LogLine>() + texts.map(|text| size_of::<String>() + text.capacity()).sum::<usize>()
}

#[cfg(test)]
mod tests {
    use super::shorten;
    use evidence::logs::stack_trace::find_root_cause;

    #[test]
    fn a_shortened_trace_keeps_its_root_cause() {
        let library = "\tat org.springframework.web.Filter.run(Filter.java:7)\n".repeat(100);
        let own = "\tat com.shop.Cart.total(Cart.java:9)\n".repeat(100);
        for frames in [&library, &own] {
            let trace = format!(
                "java.lang.IllegalStateException: no total\n{frames}\
                 Caused by: java.io.IOException: disk full\n{library}\
                 \tat com.shop.Store.load(Store.java:3)\n{frames}"
            );
            let short = shorten(&trace, 1_000);
            let cause = find_root_cause(&short).expect("a cause");
            assert_eq!(cause.exception, "java.io.IOException", "{short}");
            assert_eq!(cause.wrapper, "java.lang.IllegalStateException", "{short}");
            assert_eq!(cause.frame, "com.shop.Store.load", "{short}");
            assert!(short.len() <= 1_000 + '…'.len_utf8() && short.contains("omitted"), "{short}");
        }
        assert_eq!(shorten("one\ntwo three", 7), "one\ntwo…");
    }
}
