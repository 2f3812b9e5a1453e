"""The typed form of a translation: types, terms and statements, and the rewritings that know nothing of a module."""
