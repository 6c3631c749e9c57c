//! Writes the order of events for the chat. No redaction can recall a message from there, so the
//! lines quote no log line.

use api::changes::{Answer, OrderOfEvents, Question};

/// Stands in for a sentence that quotes a log line.
const LOGS_DIFFER: &str = "Its logs differ from the baseline";

/// A heading for each answered question, and a line for each answer. `quotes` has the keys of the
/// sentences that quote log lines.
pub(super) fn write_order(order: &OrderOfEvents, quotes: &[String]) -> Vec<String> {
    let mut lines = Vec::new();
    for question in Question::ALL {
        let answers = order.answers_to(question);
        if !answers.is_empty() {
            lines.push(format!("{}:", question.title()));
            lines.extend(answers.iter().map(|answer| write_answer(answer, quotes)));
        }
    }
    if !lines.is_empty() {
        lines.extend(order.name_passing_on().map(|line| format!("{line}.")));
    }
    lines
}

/// Such as `• 18:54:25 redis reached its memory limit. Evicts 20 keys/s, up from 0.`
fn write_answer(answer: &Answer, quotes: &[String]) -> String {
    let mut facts = vec![answer.title.as_str()];
    for sentence in &answer.sentences {
        facts.push(if quotes.contains(&sentence.key) { LOGS_DIFFER } else { &sentence.text });
    }
    facts.dedup();
    let time = match answer.at {
        Some(at) if answer.may_be_earlier() => format!("by {} ", at.clock()),
        Some(at) => format!("{} ", at.clock()),
        None => String::new(),
    };
    format!("• {time}{}.", facts.join(". "))
}
