//! The parts of the order of events that the overview and "What changed" share, as markup in which
//! all text is escaped. Each sentence must already have its target.

use super::axis::Axis;
use super::change_lines::{choose_icon, describe_uncertainty, draw_time, draw_title};
use super::facts::{Cell, draw_log_line, draw_qualifiers, emphasize, link_row};
use super::lead_link::LeadLink;
use crate::ui::icon::Icon;
use api::changes::{
    Answer, OrderOfEvents, Question, ScanKind, Sentence, Target, write_configuration_query,
};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::text::escape_html;

/// In pixels: one line of small text.
const TICKS_HEIGHT: f64 = 16.0;

/// Names a question for the style sheet.
pub(crate) fn name_question(question: Question) -> &'static str {
    match question {
        Question::Changed => "changed",
        Question::Moved => "moved",
        Question::Failing => "failing",
    }
}

fn choose_tone(question: Question) -> &'static str {
    match question {
        Question::Changed => "unknown",
        Question::Moved => "warning",
        Question::Failing => "danger",
    }
}

/// Draws an answer's time, icon, title and sentences, and then its chart. A change takes one line.
pub(crate) fn draw_answer(
    slug: &Slug,
    axis: Axis,
    order: &OrderOfEvents,
    question: Question,
    answer: &Answer,
) -> String {
    let change = answer.change.as_ref();
    let symbol = match (change, question) {
        (Some(change), _) => choose_icon(change.kind),
        (None, Question::Failing) => Icon::Warn,
        (None, _) => Icon::Bars,
    };
    let doubt = match change {
        Some(change) => describe_uncertainty(change),
        None => answer.is_sampled.then(|| "The first sample that shows it".to_owned()),
    };
    // Beside the date of an origin, a time alone would be read as one of that day.
    let needs_date = change.is_some() && order.reaches_origin();
    let write = |at: Micros| if needs_date { at.short() } else { axis.format_time(at) };
    let time = answer.at.map(|at| draw_time(&write(at), at, doubt)).unwrap_or_default();
    let dated = if answer.at.is_some_and(|at| write(at) != at.clock()) { " dated" } else { "" };
    let mut facts = String::new();
    for sentence in &answer.sentences {
        facts += &format!("<p class=\"answer-fact\">{}</p>", draw_fact(slug, sentence));
    }
    let tone = choose_tone(question);
    let mut text = format!("<h4>{}</h4>{facts}", draw_heading(slug, axis, answer));
    let aside = match draw_timing(order, answer) {
        Some(timing) => {
            text = format!("<div class=\"answer-line\">{text}</div>");
            timing
        }
        None => draw_chart(axis, tone, answer).unwrap_or_default(),
    };
    format!(
        "<div class=\"answer-text{dated}\">{time} <span class=\"change-icon {tone}\">\
         <span class=\"{}\"></span></span>{text}</div>{aside}",
        symbol.class(),
    )
}

/// Draws how long before its start a change came. A bracket joins the changes before one start, which
/// is named once beside it, and on each line for a screen reader.
fn draw_timing(order: &OrderOfEvents, answer: &Answer) -> Option<String> {
    let (start, change) = answer.precedes.zip(answer.change.as_ref())?;
    let group = || order.changed.iter().filter(|other| other.precedes == answer.precedes);
    let position = group().position(|other| other.key == answer.key)?;
    let last = group().count() - 1;
    let opens = if position == 0 { " opens" } else { "" };
    let closes = if position == last { " closes" } else { "" };
    let name =
        if position == last / 2 { format!("before {}", start.kind.name()) } else { String::new() };
    Some(format!(
        "<p class=\"answer-timing{opens}{closes}\"><span class=\"timing-sentence\">{}</span>\
         <span class=\"lead-time\" aria-hidden=\"true\">{}</span>\
         <span class=\"start-name\" aria-hidden=\"true\">{name}</span></p>",
        start.describe(change),
        start.format_lead(change).as_deref().unwrap_or("near start"),
    ))
}

/// Draws an answer's title as a link to its service's row. The link also lists commits: a deploy's
/// own, or for any other change the commits to the service's configuration.
fn draw_heading(slug: &Slug, axis: Axis, answer: &Answer) -> String {
    let change = answer.change.as_ref();
    let title = match change {
        Some(change) if change.title == answer.title => draw_title(change),
        _ => emphasize(&answer.title, &answer.service),
    };
    if let Some(page) = &answer.page {
        return format!("<a href=\"{}\">{title}</a>", escape_html(&format!("/i/{slug}/{page}")));
    }
    // The rows are about the scanned window, so a change from days before opens its evidence.
    let is_old = answer.precedes_origin() && answer.at.is_some_and(|at| !axis.shows_change(at));
    if let Some(evidence) = change.and_then(|change| change.evidence).filter(|_| is_old) {
        return format!("<a href=\"/i/{}/{evidence}\">{title}</a>", escape_html(&slug.0));
    }
    if answer.service.is_empty() {
        return title;
    }
    let link = LeadLink {
        url: link_row(&format!("/i/{slug}/changes"), &answer.service),
        query: change.and_then(|change| {
            change.write_commit_query().or_else(|| write_configuration_query(&answer.service))
        }),
    };
    let service = escape_html(&answer.service);
    format!("<a {} data-service=\"{service}\">{title}</a>", link.write_attributes())
}

/// Draws a sentence as a link to its query or log lines. A sentence without a measurement has no
/// link.
fn draw_fact(slug: &Slug, sentence: &Sentence) -> String {
    let is_quote = matches!(sentence.target, Some(Target::Query { kind: ScanKind::Logs, .. }))
        && !sentence.emphasis.is_empty()
        && sentence.text.ends_with(&sentence.emphasis);
    let mut html = if is_quote {
        draw_log_line(sentence, "")
    } else {
        emphasize(&sentence.text, &sentence.emphasis)
    };
    if let Some(link) = sentence.target.clone().and_then(|target| LeadLink::new(slug, target)) {
        html = format!("<a {}>{html}</a>", link.write_attributes());
    }
    html + &draw_qualifiers(sentence)
}

/// A mark beneath the line shows the answer's own time.
fn draw_chart(axis: Axis, tone: &str, answer: &Answer) -> Option<String> {
    let signal = answer.chart.as_ref().filter(|signal| !signal.shift.points.is_empty())?;
    let mut label = signal.shift.title.clone();
    if signal.service != answer.service && !label.contains(&signal.service) {
        label = format!("{}: {label}", signal.service);
    }
    let Cell { heading, chart } = match signal.peers {
        Some(_) => Cell::of_signal(axis, signal, &label),
        None => Cell::of_change(axis, &signal.shift, &signal.add_end(&label), tone),
    };
    let mark = match answer.at.filter(|at| axis.shows(*at)) {
        Some(at) => {
            format!("<i class=\"answer-mark {tone}\" style=\"left:{:.2}%\"></i>", axis.locate(at))
        }
        None => String::new(),
    };
    Some(format!(
        "<div class=\"cell\"><p class=\"cell-heading\">{heading}</p>\
         <div class=\"chart\">{chart}{mark}</div></div>"
    ))
}

/// What follows the answers: the times of their charts, and the services that pass the failure on.
pub(crate) fn draw_ending(slug: &Slug, axis: Axis, order: &OrderOfEvents) -> String {
    let mut answers = Question::ALL.into_iter().flat_map(|question| order.answers_to(question));
    let mut html = String::new();
    if answers.any(|answer| answer.chart.is_some()) {
        html += &draw_ticks(axis);
    }
    if let Some(summary) = order.name_passing_on() {
        let mut items = String::new();
        for answer in &order.passing_on {
            items += &format!("<li><b>{}</b>", escape_html(&answer.service));
            for sentence in &answer.sentences {
                items += &format!(" {}", draw_fact(slug, sentence));
            }
            items += "</li>";
        }
        html += &format!(
            "<details class=\"passing-on\"><summary><span class=\"{}\"></span>{}</summary>\
             <ul>{items}</ul></details>",
            Icon::Right.class(),
            escape_html(&summary),
        );
    }
    html
}

fn draw_ticks(axis: Axis) -> String {
    let mut labels = String::new();
    for tick in axis.list_ticks() {
        labels += &format!(
            "<text x=\"{:.2}%\" y=\"10\" text-anchor=\"middle\">{}</text>",
            axis.locate(tick.at),
            tick.label
        );
    }
    format!(
        "<div class=\"order-times\" aria-hidden=\"true\"><div class=\"chart\">\
         <svg width=\"100%\" height=\"{TICKS_HEIGHT}\">{labels}</svg></div></div>"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::changes::{MetricShift, Signal, SignalKind, Windows};
    use evidence::time::Window;

    #[test]
    fn names_and_sentences_from_telemetry_stay_text() {
        let name = "\"><img src=x>";
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 500) };
        let windows = Windows { baseline: window(0), incident: window(500) };
        let (slug, axis) = (Slug("outage".to_owned()), Axis { windows, onset: None });
        let mut sentence = Sentence::default();
        sentence.text = format!("Calls to {name} fail");
        sentence.detail = name.to_owned();
        sentence.target = Some(Target::Page(name.to_owned()));
        let points = vec![(Micros::from_secs(600), 1.0)];
        let shift = MetricShift { title: name.to_owned(), points, ..MetricShift::default() };
        let mut answer = Answer::default();
        answer.service = name.to_owned();
        answer.title = format!("{name} began to fail");
        answer.sentences.push(sentence);
        answer.chart = Some(Signal::new(name, SignalKind::Errors, shift));
        let mut order = OrderOfEvents::default();
        order.passing_on.push(answer.clone());
        let of_answer = draw_answer(&slug, axis, &order, Question::Failing, &answer);
        for html in [of_answer, draw_ending(&slug, axis, &order)] {
            assert!(html.contains("&lt;img") && !html.contains("<img"), "{html}");
        }
    }
}
