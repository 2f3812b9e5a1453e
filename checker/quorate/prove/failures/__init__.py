"""Obligations that are not proved: what they lack, and how a later run recalls them. No result here proves anything."""
