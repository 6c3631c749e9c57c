//! Repeats a built-in entry for each form in which exporters publish its metrics.
//!
//! For example, an entry names the JMX bean `mail:type=Spool,name=Size`. One copy then covers
//! `mail_spool_size`, and another the series of `mail_Spool_Value` that have `name="Size"`.

use super::Entry;
use crate::changes::fetch::promql::join_matchers;
use evidence::telemetry::spellings::{RenamedLabel, Spelling, list_spellings};

pub(super) fn expand(mut entry: Entry) -> Result<Vec<Entry>, String> {
    let mut entries = Vec::new();
    for name in std::mem::take(&mut entry.names) {
        let spellings = list_spellings(&name);
        if spellings.is_empty() {
            entry.names.push(name);
        }
        for spelling in spellings {
            entries.push(respell(&entry, spelling)?);
        }
    }
    entries.push(entry);
    Ok(entries)
}

fn respell(original: &Entry, spelling: Spelling) -> Result<Entry, String> {
    let mut entry = Entry { names: vec![spelling.metric], ..original.clone() };
    if !spelling.matcher.is_empty() {
        entry.when = join_matchers(&spelling.matcher, &String::from(entry.when)).try_into()?;
    }
    for RenamedLabel { standard, own } in spelling.labels {
        let lists = [&mut entry.caller, &mut entry.consumes, &mut entry.merge, &mut entry.route];
        for label in lists.into_iter().flatten().filter(|label| *label == standard) {
            own.clone_into(label);
        }
        entry.title = entry.title.replace(&format!("{{{standard}}}"), &format!("{{{own}}}"));
    }
    Ok(entry)
}
