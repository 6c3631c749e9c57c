//! Reports what a reply holds beside its data, as remarks on the reading.

use super::document::{MAX_PROSE_BYTES, MAX_PROSE_LINES};
use super::names::{CUT_KEYS, WARNING_KEYS, is_among};
use crate::display::shorten;
use crate::formats::json::Json;
use crate::logs::entries::flatten::flatten;
use crate::reading::{ColumnRole, Data, Reading, Remark, RemarkLevel};

/// As many as a summary keeps.
const MAX_REMARKS: usize = 6;
/// About what a summary keeps of a remark.
const MAX_REMARK_CHARS: usize = 260;
/// Leaves room in a remark for a few more members.
const MAX_VALUE_CHARS: usize = 60;

/// Whether a flag, a message or a list of them says anything.
pub(super) fn is_set(value: &Json) -> bool {
    match value {
        Json::Null => false,
        Json::Bool(flag) => *flag,
        Json::Number(number) => !number.is_zero(),
        Json::Text(text) => !text.is_empty(),
        Json::List(items) => !items.is_empty(),
        Json::Object(members) => !members.is_empty(),
    }
}

/// Reports the members that are not data. A flag or a warning that is not set is left out, since
/// `truncated: false` would read as an assurance.
pub(super) fn add_members<'a>(
    reading: &mut Reading,
    members: impl Iterator<Item = &'a (String, Json)>,
) {
    let mut warnings = Listing::default();
    let mut others = Listing::default();
    for (key, member) in members {
        mark_cuts(reading, key, member);
        flatten(key, member, &mut |name, value: &Json| {
            let own_key = name.rsplit('.').next().unwrap_or(name);
            let is_envelope = name == "status" && value.text() == Some("success");
            if is_among(key, WARNING_KEYS) || is_among(own_key, WARNING_KEYS) {
                if is_set(value) {
                    warnings.add(|| format!("{name}: {}", value.plain()));
                }
            } else if exceeds_rows(own_key, value, &reading.data) {
                add_cut(
                    reading,
                    &format!("the reply has {}: {value}", shorten(name, MAX_VALUE_CHARS)),
                );
            } else if !is_envelope && !is_among(own_key, CUT_KEYS) {
                others.add(|| format!("{name}: {}", shorten(&value.plain(), MAX_VALUE_CHARS)));
            }
        });
    }
    reading.remarks.extend(warnings.finish("The reply has ").map(Remark::warning));
    reading.remarks.extend(others.finish("Beside the data: ").map(Remark::info));
}

/// Whether a member counts more rows than the reply has.
fn exceeds_rows(key: &str, value: &Json, data: &Data) -> bool {
    // If the data has a column of numbers, these keys may hold its sum instead of a row count.
    let may_be_sum = is_among(key, "recordsmatched total");
    if !may_be_sum && !is_among(key, "originallength totalcount totalitems totalresults totalrows")
    {
        return false;
    }
    let rows = match data {
        Data::Lines { lines, .. } => lines.len(),
        Data::Table(table)
            if !may_be_sum || table.columns.iter().all(|column| column.role == ColumnRole::Key) =>
        {
            table.rows.len()
        }
        _ => return false,
    };
    value.number().is_some_and(|total| total.value() > rows as f64)
}

/// Marks the reading as truncated if the member, or one within it, says that there is more.
pub(super) fn mark_cuts(reading: &mut Reading, key: &str, member: &Json) {
    flatten(key, member, &mut |name, value: &Json| {
        if is_among(name.rsplit('.').next().unwrap_or(name), CUT_KEYS) && is_set(value) {
            let name = shorten(name, MAX_VALUE_CHARS);
            let value = shorten(&value.plain(), MAX_REMARK_CHARS);
            add_cut(reading, &format!("the reply has {name}: {value}"));
        }
    });
}

pub(super) fn add_cut(reading: &mut Reading, cut: &str) {
    reading.truncated = Some(match reading.truncated.take() {
        Some(earlier) => shorten(&format!("{earlier}; {cut}"), MAX_PROSE_BYTES),
        None => cut.to_owned(),
    });
}

/// Reports the text around the data. Much text is a warning, since little of it fits.
pub(super) fn add_prose<'a>(reading: &mut Reading, lines: impl Iterator<Item = &'a str>) {
    let mut prose = Listing::default();
    for line in lines.map(str::trim).filter(|line| !line.is_empty()) {
        prose.add(|| line.to_owned());
    }
    let is_long = prose.is_full || prose.count > MAX_PROSE_LINES;
    reading.remarks.extend(if is_long {
        prose.finish("More text is in the raw response: ").map(Remark::warning)
    } else {
        prose.finish("Beside the data: ").map(Remark::info)
    });
}

/// Names the member that was read, which may be all that says what its rows are.
pub(super) fn add_origin(reading: &mut Reading, key: &str) {
    reading.remarks.push(Remark::info(format!("Read from \"{}\".", shorten(key, MAX_VALUE_CHARS))));
}

pub(super) fn add_omitted(reading: &mut Reading, blocks: &[String]) {
    let mut omitted = Listing::default();
    blocks.iter().for_each(|block| omitted.add(|| block.clone()));
    if let Some(text) = omitted.finish("Not shown, but in the raw response: ") {
        reading.remarks.insert(0, Remark::warning(text));
    }
}

/// Keeps the first remark and then the warnings, and says how many others a summary would drop.
pub(super) fn fit_summary(reading: &mut Reading) {
    if let Some(rest) = reading.remarks.get_mut(1..) {
        rest.sort_by_key(|remark| remark.level != RemarkLevel::Warning);
    }
    if reading.remarks.len() > MAX_REMARKS {
        let dropped = reading.remarks.drain(MAX_REMARKS - 1..).count();
        let text = format!("{dropped} more notes are left out. See the raw response.");
        reading.remarks.push(Remark::warning(text));
    }
}

/// Joins items up to the length of a remark, and ends with an ellipsis if there were more.
#[derive(Default)]
struct Listing {
    text: String,
    count: usize,
    is_full: bool,
}

impl Listing {
    fn add(&mut self, write_item: impl FnOnce() -> String) {
        self.count += 1;
        if self.is_full {
            return;
        }
        let separator = if self.text.is_empty() { "" } else { "; " };
        let joined = format!("{}{separator}{}", self.text, write_item());
        self.is_full = joined.chars().nth(MAX_REMARK_CHARS).is_some();
        self.text = shorten(&joined, MAX_REMARK_CHARS);
    }

    fn finish(self, introduction: &str) -> Option<String> {
        (self.count > 0).then(|| format!("{introduction}{}", self.text))
    }
}
