//! Recognizes the numbers that a tool's reply only repeats from its call.
//!
//! Such a number has the value and unit of one in the arguments, and either no name or one that the
//! call has too. After `search {"limit":500}`, that holds for `limit: 500` and `the first 500`, but
//! not for `count: 500`.

use super::texts::list_quantities;
use claims::tokens::Quantity;
use std::collections::HashSet;

/// By default, nothing is an echo.
#[derive(Default)]
pub(super) struct Echoes {
    call: String,
    numbers: HashSet<Key>,
}

#[derive(PartialEq, Eq, Hash)]
struct Key {
    unit_symbol: &'static str,
    magnitude_bits: u64,
}

impl Echoes {
    pub(crate) fn of_call(text: &str) -> Self {
        // The space keeps a value apart from its key.
        let call = text.replace("\":", "\": ");
        let numbers = list_quantities(&call).map(|quantity| to_key(&quantity)).collect();
        Self { call, numbers }
    }

    /// `name` may be a path, such as `request.limit`.
    pub fn contains(&self, name: Option<&str>, quantity: &Quantity) -> bool {
        let own_name = name.and_then(|name| name.rsplit('.').next());
        self.numbers.contains(&to_key(quantity))
            && own_name.is_none_or(|name| self.call.contains(name))
    }
}

fn to_key(quantity: &Quantity) -> Key {
    Key { unit_symbol: quantity.unit.symbol, magnitude_bits: quantity.magnitude.to_bits() }
}
