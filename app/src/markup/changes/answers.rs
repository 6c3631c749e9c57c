//! The parts of the list of leads that the overview and "What changed" share.
//! Each sentence must already have its target.

use super::axis::Axis;
use super::change_lines::{choose_icon, describe_uncertainty, draw_time, draw_title};
use super::facts::{draw_icon, draw_qualifiers, draw_series, emphasize};
use super::lead_link::LeadLink;
use crate::markup::html::{Html, tag};
use crate::ui::icon::Icon;
use evidence::display::format_count;
use evidence::time::Micros;
use ledger::id::Slug;
use service_types::changes::{Answer, Group, OrderOfEvents, ScanKind, Sentence, Target};

/// Names a group for the style sheet.
pub(crate) fn name_group(group: Group) -> &'static str {
    match group {
        Group::Changes => "changes",
        Group::Logs => "logs",
        _ => "metrics",
    }
}

/// Draws an answer's time, icon, title and sentences, and then its chart.
pub(crate) fn draw_answer(slug: &Slug, axis: Axis, order: &OrderOfEvents, answer: &Answer) -> Html {
    let change = answer.change.as_ref();
    let symbol = match change {
        Some(change) => choose_icon(change.kind),
        None if answer.is_from_logs => Icon::Doc,
        None => Icon::Bars,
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
        None => draw_heading(slug, answer),
    };
    let mut text = tag("h4").wrap(heading);
    for sentence in answer.sentences.iter().filter(|sentence| Some(*sentence) != own) {
        let is_commit = change.is_some() && sentence.quotes_change;
        let class = if is_commit { "answer-fact answer-commit" } else { "answer-fact" };
        text += tag("p").class(class).wrap(draw_fact(slug, sentence));
    }
    text.extend(link_resolved(answer).map(|link| tag("p").class("answer-fact").wrap(link)));
    let tone = if change.is_some() { "unknown" } else { "warning" };
    let aside =
        draw_timing(order, answer).or_else(|| draw_chart(axis, tone, answer)).unwrap_or_default();
    let icon = tag("span").class(format!("change-icon {tone}")).wrap(draw_icon(symbol));
    let line = tag("div").class("answer-line").wrap(text);
    tag("div").class(format!("answer-text{dated}")).wrap(time + " " + icon + line) + aside
}

/// Draws how long before its start a change came. A bracket joins the changes before one start, which
/// is named once beside it, and on each line for a screen reader. Changes that may have followed
/// the start get a bracket of their own.
fn draw_timing(order: &OrderOfEvents, answer: &Answer) -> Option<Html> {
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
    let lead_time = start.format_lead(change).unwrap_or_default();
    let content = tag("span").class("timing-sentence").wrap(start.describe(change))
        + tag("span").class("lead-time").set("aria-hidden", "true").wrap(lead_time)
        + tag("span").class("start-name").set("aria-hidden", "true").wrap(name);
    Some(tag("p").class(format!("answer-timing{opens}{closes}")).wrap(content))
}

/// Draws an answer's title as a link to what shows it.
fn draw_heading(slug: &Slug, answer: &Answer) -> Html {
    let change = answer.change.as_ref();
    let title = match change {
        Some(change) if change.title == answer.title => draw_title(change),
        _ => emphasize(&answer.title, &answer.service),
    };
    if let Some(link) = answer.target.clone().and_then(|target| LeadLink::new(slug, target)) {
        return link.to_tag().wrap(title);
    }
    if let Some(page) = &answer.page {
        return tag("a").set("href", format!("/i/{slug}/{page}")).wrap(title);
    }
    match change.and_then(|change| change.evidence) {
        Some(evidence) => tag("a").set("href", format!("/i/{slug}/{evidence}")).wrap(title),
        None => title,
    }
}

/// Draws the subject and the measurement, which opens its query. A log line has no figures, and nor
/// have some stored leads, so their `own` sentence is drawn instead.
fn draw_lead(slug: &Slug, answer: &Answer, own: &Sentence) -> Html {
    let name = answer.title.strip_suffix(&answer.figures).filter(|_| !answer.figures.is_empty());
    let (subject, fact) = match name.and_then(|name| name.split_once(": ")) {
        Some((subject, quantity)) => {
            let (before, after) = answer.figures.split_at(answer.figures.find('→').unwrap_or(0));
            let figures = Html::from(before) + emphasize(after, &own.emphasis);
            let html = Html::from(quantity) + tag("span").class("figures").wrap(figures);
            (subject, link_sentence(slug, own, html))
        }
        None => (answer.service.as_str(), draw_fact(slug, own)),
    };
    if subject.is_empty() {
        return fact;
    }
    tag("b").wrap(subject) + ": " + fact
}

/// Draws a sentence, with what it quotes from a log as code.
pub(crate) fn draw_fact(slug: &Slug, sentence: &Sentence) -> Html {
    let Sentence { text, emphasis, target, .. } = sentence;
    let is_quote =
        matches!(target, Some(Target::Query { kind: ScanKind::Logs, .. })) && !emphasis.is_empty();
    let html = match text.split_once(emphasis.as_str()).filter(|_| is_quote) {
        Some((before, after)) => Html::from(before) + tag("code").wrap(emphasis) + after,
        None => emphasize(text, emphasis),
    };
    link_sentence(slug, sentence, html)
}

/// Links `html` to the sentence's query or log lines, if it has any, and adds its qualifiers.
fn link_sentence(slug: &Slug, sentence: &Sentence, mut html: Html) -> Html {
    if let Some(link) = sentence.target.clone().and_then(|target| LeadLink::new(slug, target)) {
        html = link.to_tag().wrap(html);
    }
    html + draw_qualifiers(sentence)
}

fn draw_chart(axis: Axis, tone: &str, answer: &Answer) -> Option<Html> {
    let shift = &answer.chart.as_ref().filter(|signal| !signal.shift.points.is_empty())?.shift;
    let label = format!("{} over time", shift.title);
    let chart = draw_series(axis, shift, &label, tone);
    Some(tag("div").class("chart").set("title", label).wrap(chart))
}

/// The services that pass the failure on, folded into one line. Only stored leads have any.
#[cfg(feature = "ssr")]
pub(crate) fn draw_passing_on(slug: &Slug, order: &OrderOfEvents) -> Html {
    let Some(summary) = order.name_passing_on() else { return Html::default() };
    let mut items = Html::default();
    for answer in &order.passing_on {
        let line = answer.sentences.first().map(|own| draw_lead(slug, answer, own));
        items.extend(line.map(|line| tag("li").wrap(line)));
    }
    draw_fold(summary, items)
}

/// The changes of resolved incidents, folded into one line. Empty if there are none.
pub(crate) fn draw_folded_changes(slug: &Slug, axis: Axis, order: &OrderOfEvents) -> Html {
    if order.folded.is_empty() {
        return Html::default();
    }
    let draw = |answer: &Answer| {
        let doubt = answer.change.as_ref().and_then(describe_uncertainty);
        let time = answer.at.map(|at| draw_time(&axis.format_time(at), at, doubt));
        let label = link_resolved(answer).unwrap_or_default();
        tag("li").wrap(time.unwrap_or_default() + " " + draw_heading(slug, answer) + " · " + label)
    };
    let summary =
        format!("From resolved incidents: {}", format_count(order.folded.len(), "change"));
    draw_fold(summary, order.folded.iter().map(draw).collect())
}

fn link_resolved(answer: &Answer) -> Option<Html> {
    let incident = answer.resolved_incident.as_ref()?;
    Some(tag("a").set("href", format!("/i/{}", incident.slug)).wrap(&incident.label))
}

fn draw_fold(summary: String, items: Html) -> Html {
    let summary = tag("summary").wrap(draw_icon(Icon::Right) + summary);
    tag("details").class("passing-on").wrap(summary + tag("ul").wrap(items))
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Window;
    use service_types::changes::{MetricShift, Signal, SignalKind, Windows};

    #[test]
    fn names_and_sentences_from_telemetry_stay_text() {
        let name = "\"><img src=x>";
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 500) };
        let windows = Windows { baseline: window(0), incident: window(500) };
        let (slug, axis) = (Slug("outage".to_owned()), Axis { windows, onset: None });
        let sentence = Sentence {
            text: format!("Calls to {name} fail"),
            detail: name.to_owned(),
            target: Some(Target::Page(name.to_owned())),
            ..Sentence::default()
        };
        let points = vec![(Micros::from_secs(600), 1.0)];
        let shift = MetricShift { title: name.to_owned(), points, ..MetricShift::default() };
        let mut answer = Answer {
            service: name.to_owned(),
            title: format!("{name}: {name} {name} → {name}"),
            figures: format!("{name} → {name}"),
            ..Answer::default()
        };
        answer.sentences.push(sentence);
        answer.chart = Some(Signal::new(name, SignalKind::Errors, shift));
        let mut order = OrderOfEvents::default();
        order.passing_on.push(answer.clone());
        let of_answer = draw_answer(&slug, axis, &order, &answer);
        for html in [of_answer, draw_passing_on(&slug, &order)].map(Html::into_string) {
            assert!(html.contains("&lt;img") && !html.contains("<img"), "{html}");
        }
    }
}
