//! The parts of the order of events that the overview and "What changed" share, as markup in which
//! all text is escaped. Each sentence must already have its target.

use super::axis::Axis;
use super::change_lines::{choose_icon, describe_uncertainty, draw_time, draw_title};
use super::facts::{draw_qualifiers, draw_series, emphasize, link_row};
use super::lead_link::LeadLink;
use crate::ui::icon::Icon;
use api::changes::{
    Answer, OrderOfEvents, Question, ScanKind, Sentence, Target, write_configuration_query,
};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::text::escape_html;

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

/// Draws an answer's time, icon, title and sentences, and then its chart.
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
    let needs_date = answer.precedes.is_some() && order.reaches_origin();
    let write = |at: Micros| if needs_date { at.short() } else { axis.format_time(at) };
    let time = answer.at.map(|at| draw_time(&write(at), at, doubt)).unwrap_or_default();
    let dated = if answer.at.is_some_and(|at| write(at) != at.clock()) { " dated" } else { "" };
    let own = answer.find_own_sentence();
    let heading = match own {
        Some(own) => draw_lead(slug, answer, own),
        None => draw_heading(slug, axis, answer),
    };
    let mut text = format!("<h4>{heading}</h4>");
    for sentence in answer.sentences.iter().filter(|sentence| Some(*sentence) != own) {
        text += &format!("<p class=\"answer-fact\">{}</p>", draw_fact(slug, sentence));
    }
    let tone = choose_tone(question);
    let aside =
        draw_timing(order, answer).or_else(|| draw_chart(axis, tone, answer)).unwrap_or_default();
    format!(
        "<div class=\"answer-text{dated}\">{time} <span class=\"change-icon {tone}\">\
         <span class=\"{}\"></span></span><div class=\"answer-line\">{text}</div></div>{aside}",
        symbol.class(),
    )
}

/// Draws how long before its start a change came. A bracket joins the changes before one start, which
/// is named once beside it, and on each line for a screen reader. Changes that may have followed
/// the start get a bracket of their own.
fn draw_timing(order: &OrderOfEvents, answer: &Answer) -> Option<String> {
    let (start, change) = answer.precedes.zip(answer.change.as_ref())?;
    let has_lead = |change| start.format_lead(change).is_some();
    let is_before = has_lead(change);
    let group = || {
        order.changed.iter().filter(|other| {
            other.precedes == answer.precedes
                && other.change.as_ref().map(has_lead) == Some(is_before)
        })
    };
    let position = group().position(|other| other.key == answer.key)?;
    let last = group().count() - 1;
    let opens = if position == 0 { " opens" } else { "" };
    let closes = if position == last { " closes" } else { "" };
    let name = match start.kind.name() {
        _ if position != last / 2 => String::new(),
        name if is_before => format!("before {name}"),
        name => format!("as {name} began"),
    };
    Some(format!(
        "<p class=\"answer-timing{opens}{closes}\"><span class=\"timing-sentence\">{}</span>\
         <span class=\"lead-time\" aria-hidden=\"true\">{}</span>\
         <span class=\"start-name\" aria-hidden=\"true\">{name}</span></p>",
        start.describe(change),
        start.format_lead(change).unwrap_or_default(),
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
    if let Some(link) = answer.target.clone().and_then(|target| LeadLink::new(slug, target)) {
        return format!("<a {}>{title}</a>", link.write_attributes());
    }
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
    link_service(slug, answer, &title)
}

/// `content` is markup.
fn link_service(slug: &Slug, answer: &Answer, content: &str) -> String {
    let link = LeadLink {
        url: link_row(&format!("/i/{slug}/changes"), &answer.service),
        query: answer.change.as_ref().and_then(|change| {
            change.write_commit_query().or_else(|| write_configuration_query(&answer.service))
        }),
    };
    let service = escape_html(&answer.service);
    format!("<a {} data-service=\"{service}\">{content}</a>", link.write_attributes())
}

/// Draws the subject, which opens its row, and the measurement, which opens its query. A log line has
/// no figures, and nor has a lead of an earlier release, so their `own` sentence is drawn instead.
fn draw_lead(slug: &Slug, answer: &Answer, own: &Sentence) -> String {
    let name = answer.title.strip_suffix(&answer.figures).filter(|_| !answer.figures.is_empty());
    let (subject, fact) = match name.and_then(|name| name.split_once(": ")) {
        Some((subject, quantity)) => {
            let (before, after) = answer.figures.split_at(answer.figures.find('→').unwrap_or(0));
            let html = format!(
                "{}<span class=\"figures\">{}{}</span>",
                escape_html(quantity),
                escape_html(before),
                emphasize(after, &own.emphasis)
            );
            (subject, link_sentence(slug, own, html))
        }
        None => (answer.service.as_str(), draw_fact(slug, own)),
    };
    format!("{}: {fact}", link_service(slug, answer, &format!("<b>{}</b>", escape_html(subject))))
}

/// Draws a sentence, with what it quotes from a log as code.
fn draw_fact(slug: &Slug, sentence: &Sentence) -> String {
    let Sentence { text, emphasis, target, .. } = sentence;
    let is_quote =
        matches!(target, Some(Target::Query { kind: ScanKind::Logs, .. })) && !emphasis.is_empty();
    let html = match text.split_once(emphasis.as_str()).filter(|_| is_quote) {
        Some((before, after)) => {
            let [before, quote, after] = [before, emphasis.as_str(), after].map(escape_html);
            format!("{before}<code>{quote}</code>{after}")
        }
        None => emphasize(text, emphasis),
    };
    link_sentence(slug, sentence, html)
}

/// Links `html` to the sentence's query or log lines, if it has any, and adds its qualifiers.
fn link_sentence(slug: &Slug, sentence: &Sentence, mut html: String) -> String {
    if let Some(link) = sentence.target.clone().and_then(|target| LeadLink::new(slug, target)) {
        html = format!("<a {}>{html}</a>", link.write_attributes());
    }
    html + &draw_qualifiers(sentence)
}

fn draw_chart(axis: Axis, tone: &str, answer: &Answer) -> Option<String> {
    let shift = &answer.chart.as_ref().filter(|signal| !signal.shift.points.is_empty())?.shift;
    let label = format!("{} over time", shift.title);
    let chart = draw_series(axis, shift, &label, tone);
    Some(format!("<div class=\"chart\" title=\"{}\">{chart}</div>", escape_html(&label)))
}

/// The services that pass the failure on, folded into one line. Empty if there are none.
pub(crate) fn draw_passing_on(slug: &Slug, order: &OrderOfEvents) -> String {
    let Some(summary) = order.name_passing_on() else { return String::new() };
    let mut items = String::new();
    for answer in &order.passing_on {
        let line = answer.sentences.first().map(|own| draw_lead(slug, answer, own));
        items.extend(line.map(|line| format!("<li>{line}</li>")));
    }
    format!(
        "<details class=\"passing-on\"><summary><span class=\"{}\"></span>{}</summary>\
         <ul>{items}</ul></details>",
        Icon::Right.class(),
        escape_html(&summary),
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
        answer.title = format!("{name}: {name} {name} → {name}");
        answer.figures = format!("{name} → {name}");
        answer.sentences.push(sentence);
        answer.chart = Some(Signal::new(name, SignalKind::Errors, shift));
        let mut order = OrderOfEvents::default();
        order.passing_on.push(answer.clone());
        let of_answer = draw_answer(&slug, axis, &order, Question::Failing, &answer);
        for html in [of_answer, draw_passing_on(&slug, &order)] {
            assert!(html.contains("&lt;img") && !html.contains("<img"), "{html}");
        }
    }
}
