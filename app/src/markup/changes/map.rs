//! The map of the services involved.
//!
//! It is text in a grid, with a row for each band and the edge above it, so long names wrap and a
//! screen reader reads it from top to bottom. An edge that passes other bands has a rail on the left.

mod layout;

use super::facts::{draw_meta, link_row};
use crate::markup::html::{Html, Tag, tag};
use crate::ui::icon::Icon;
use layout::{Band, Incoming, Layout, lay_out};
use service_types::changes::{Edge, EventKind, Service, ServiceState};

/// Two fit beside a service without making its band taller.
const MAX_NEIGHBOURS: usize = 2;

/// `services` are in the order in which to check them, and each links to its row on `page`. Empty if
/// no lead has an edge.
pub(crate) fn draw_map(services: &[Service], edges: &[Edge], page: &str) -> Html {
    let Layout { bands, others } = lay_out(services, edges);
    if bands.is_empty() {
        return Html::default();
    }
    let mut map = Map { services, page, html: Html::default(), row: 0, band_rows: Vec::new() };
    let lanes = list_lanes(&bands);
    for (position, band) in bands.iter().enumerate() {
        if position > 0 && band.incoming.is_none_or(|incoming| incoming.source.is_none()) {
            map.add_row(tag("div").class("map-gap"), Html::default());
        }
        if let Some(incoming) = band.incoming {
            map.add_edge(incoming, position, &lanes);
        }
        map.add_band(band);
    }
    if !others.is_empty() {
        let noun = if others.len() == 1 { "lead" } else { "leads" };
        let links: Html = others.iter().map(|name| tag("li").wrap(map.link(name))).collect();
        let summary = tag("summary").class("link").wrap(format!("{} more {noun}", others.len()));
        map.add_row(tag("details").class("map-rest"), summary + tag("ul").wrap(links));
    }
    let figure = tag("figure").class("map").set("style", format!("--lanes:{}", lanes.len()));
    figure.set("aria-label", "Services involved").wrap(map.html)
}

/// The bands from which a rail starts, the outermost first.
fn list_lanes(bands: &[Band<'_>]) -> Vec<usize> {
    let has_rail = |source: &usize| {
        let mut further = bands.iter().skip(source + 2).filter_map(|band| band.incoming);
        further.any(|incoming| incoming.source == Some(*source))
    };
    (0..bands.len()).filter(has_rail).collect()
}

struct Map<'a> {
    services: &'a [Service],
    page: &'a str,
    html: Html,
    /// The last row of the grid, counted from 1.
    row: usize,
    /// The row of each band so far.
    band_rows: Vec<usize>,
}

impl Map<'_> {
    fn add_row(&mut self, element: Tag, content: Html) {
        self.row += 1;
        self.html += element.set("style", format!("grid-row:{}", self.row)).wrap(content);
    }

    /// `position` is that of the band that it leads to.
    fn add_edge(&mut self, incoming: Incoming<'_>, position: usize, lanes: &[usize]) {
        let edge = incoming.edge;
        let Edge { from, to, .. } = edge;
        let mut class = classify(edge, "danger");
        let mut content = draw_warning(edge);
        let spoken = tag("span").class("sr-only");
        content += match &edge.topic {
            Some(topic) => {
                spoken.wrap(format!("{to} consumes ")) + "Topic " + tag("b").wrap(topic) + " "
            }
            None => spoken.wrap(format!("{from} calls {to}. ")),
        };
        content += &edge.text;
        if let Some(source) = incoming.source.filter(|source| source + 1 < position) {
            let start = self.band_rows.get(source).copied().unwrap_or(1);
            let lane = lanes.iter().filter(|other| **other >= source).count();
            let style = format!("grid-row:{start}/{};--lane:{lane}", self.row + 2);
            self.html += tag("i").class(format!("map-rail {class}")).set("style", style).close();
            class += " bent";
            content += " ";
            content += draw_meta(&format!("from {from}"));
        }
        self.add_row(tag("p").class(format!("map-edge {class}")), tag("span").wrap(content));
    }

    fn add_band(&mut self, band: &Band<'_>) {
        let mut items: Vec<Html> =
            band.neighbours.iter().map(|edge| self.draw_neighbour(band.name, edge)).collect();
        if items.len() > MAX_NEIGHBOURS {
            let rest = items.split_off(MAX_NEIGHBOURS);
            let summary = tag("summary").wrap(format!("{} more", rest.len()));
            let fold = tag("details").wrap(summary + tag("ul").wrap(Html::from_iter(rest)));
            items.push(tag("li").class("rest").wrap(fold));
        }
        let mut content = self.draw_node(band.name);
        if !items.is_empty() {
            let label = format!("Neighbours of {}", band.name);
            content += tag("ul").set("aria-label", label).wrap(Html::from_iter(items));
        }
        self.add_row(tag("div").class("map-band"), content);
        self.band_rows.push(self.row);
    }

    fn draw_node(&self, name: &str) -> Html {
        // A host name wraps at its dots.
        let text = Html::join(name.split_inclusive('.').map(Html::from), Html::word_break());
        let Some(rank) = self.services.iter().position(|service| service.name == name) else {
            return tag("p").class("map-node").wrap(text);
        };
        let service = self.services.get(rank);
        let tone = match service.map(|service| service.state) {
            Some(ServiceState::StandsOut) if rank == 0 => "danger",
            Some(ServiceState::StandsOut | ServiceState::Moved) => "warning",
            Some(ServiceState::Changed) => "unknown",
            _ => return self.start_link(name).class("map-node").wrap(text),
        };
        let mut content = tag("b").wrap(text);
        if let Some(note) = service.and_then(|service| write_note(service, rank)) {
            content += " ";
            content += tag("small").wrap(note);
        }
        self.start_link(name).class(format!("map-node {tone}")).wrap(content)
    }

    fn draw_neighbour(&self, own: &str, edge: &Edge) -> Html {
        let is_caller = edge.to == own;
        let other = if is_caller { &edge.from } else { &edge.to };
        let relation = match (&edge.topic, is_caller) {
            (None, true) => "Called by",
            (None, false) => "Calls",
            (Some(_), true) => "Consumes from",
            (Some(_), false) => "Publishes to",
        };
        let mut content =
            tag("span").class("sr-only").wrap(format!("{relation} ")) + self.link(other);
        if let Some(topic) = &edge.topic {
            let word = if other.is_empty() { "Topic" } else { " via" };
            content += format!("{word} {topic}");
        }
        if edge.stands_out {
            content += " ";
            content += tag("b").wrap(draw_warning(edge) + &edge.text);
        }
        let side = if is_caller { "caller" } else { "callee" };
        tag("li").class(format!("{side} {}", classify(edge, "warning"))).wrap(content)
    }

    /// Plain text for a service without a row.
    fn link(&self, name: &str) -> Html {
        if self.services.iter().any(|service| service.name == name) {
            self.start_link(name).wrap(name)
        } else {
            Html::from(name)
        }
    }

    /// A link to a row. What changed opens it in place, by `data-service`.
    fn start_link(&self, name: &str) -> Tag {
        tag("a").set("href", link_row(self.page, name)).set("data-service", name)
    }
}

/// The classes of an edge. It has the `tone` if it stands out, and is grey once that has ended.
fn classify(edge: &Edge, tone: &str) -> String {
    let kind = if edge.topic.is_some() { "topic" } else { "call" };
    let tone = if edge.has_ended { "neutral" } else { tone };
    if edge.stands_out { format!("{kind} {tone}") } else { kind.to_owned() }
}

/// Marks an edge that stands out by more than its colour.
fn draw_warning(edge: &Edge) -> Html {
    if !edge.stands_out {
        return Html::default();
    }
    tag("span").class(Icon::Warn.class()).set("role", "img").set("aria-label", "Stands out").close()
}

/// A few words beneath a service's name, which say what its colour means.
fn write_note(service: &Service, rank: usize) -> Option<String> {
    let mut differing = service.instances.iter().filter(|instance| instance.differs);
    if let Some(first) = differing.next() {
        return Some(match differing.count() {
            0 => format!("{} differs", first.name),
            others => format!("{} instances differ", others + 1),
        });
    }
    let is_deployed = service.events.iter().any(|event| event.kind == EventKind::Deploy);
    match service.state {
        ServiceState::StandsOut if rank == 0 => Some("Check first".to_owned()),
        ServiceState::Changed if is_deployed => Some("New version".to_owned()),
        ServiceState::Changed => Some("Changed recently".to_owned()),
        _ => None,
    }
}
