//! The values of every broker, including those that the drawing folds.

use super::{LeadershipBroker, LeadershipChart};
use evidence::display::format_grouped;
use ledger::text::escape_html;

impl LeadershipChart {
    pub fn draw_table(&self) -> String {
        let draw_row = |broker: &LeadershipBroker| {
            let name = escape_html(&broker.name);
            let led = broker.led.map_or_else(|| "Not reporting".to_owned(), format_grouped);
            format!("<tr><th scope=\"row\">{name}</th><td data-broker=\"{name}\">{led}</td></tr>")
        };
        let rows: String = self.brokers.iter().map(draw_row).collect();
        format!("<table><tbody>{rows}</tbody></table>")
    }
}
