//! Each case is a line `message | fields | title`, and one that sets nothing has no title.

use super::read_assignments;

/// The cases that are read differently, and how many cases there are.
fn list_errors(cases: &str) -> (Vec<String>, usize) {
    let cases: Vec<_> =
        cases.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    let mut errors = Vec::new();
    for case in &cases {
        let [message, fields, expected] = case.split('|').map(str::trim).collect::<Vec<_>>()[..]
        else {
            panic!("{case}");
        };
        let fields = fields.split_whitespace().map(|field| field.split_once('=').unwrap());
        let fields: Vec<_> =
            fields.map(|(key, value)| (key.to_owned(), value.to_owned())).collect();
        let titles: Vec<_> = read_assignments(message, &fields)
            .iter()
            .map(|found| found.describe(message))
            .collect();
        if titles.join("; ") != expected {
            errors.push(format!("{case}  <>  {}", titles.join("; ")));
        }
    }
    (errors, cases.len())
}

#[test]
fn settings_are_read_from_many_wordings_and_other_changes_are_not() {
    let (errors, count) = list_errors(include_str!("cases.txt"));
    assert!(errors.is_empty(), "{} of {count}:\n{}", errors.len(), errors.join("\n"));
}

#[test]
fn no_text_makes_the_reader_panic() {
    let pieces = ["flag", "→", "é", "\"", "[", ":", ".", " ", "to", "=", "changed", "\u{a0}"];
    for first in pieces {
        for second in pieces {
            for third in pieces {
                assert!(read_assignments(&format!("{first}{second}{third}"), &[]).len() <= 1);
            }
        }
    }
}
